package kube

// The types in this file have only the fields that Heddle uses.

// SigningRequests is the path of all CertificateSigningRequests.
const SigningRequests = "/apis/certificates.k8s.io/v1/certificatesigningrequests"

// Nodes is the path of all Nodes.
const Nodes = "/api/v1/nodes"

// Metadata is ObjectMeta.
type Metadata struct {
	Name              string `json:"name,omitempty"`
	GenerateName      string `json:"generateName,omitempty"`
	UID               string `json:"uid,omitempty"`
	ResourceVersion   string `json:"resourceVersion,omitempty"`
	DeletionTimestamp string `json:"deletionTimestamp,omitempty"`
}

// ConfigMap has texts by name.
type ConfigMap struct {
	Metadata Metadata          `json:"metadata"`
	Data     map[string]string `json:"data"`
}

// Secret has files by name.
type Secret struct {
	Metadata Metadata          `json:"metadata"`
	Data     map[string][]byte `json:"data"`
}

// Pod shows where a pod runs.
type Pod struct {
	Metadata Metadata `json:"metadata"`
	Spec     struct {
		NodeName string `json:"nodeName"`
	} `json:"spec"`
	Status struct {
		HostIP string `json:"hostIP"`
	} `json:"status"`
}

// Node has the addresses of a node.
type Node struct {
	Status struct {
		Addresses []struct{ Type, Address string }
	}
}

// SigningRequest is a CertificateSigningRequest. The API server fills in Username and Extra from the credentials of
// the client that creates it.
type SigningRequest struct {
	Metadata Metadata `json:"metadata"`
	Spec     struct {
		Request    []byte              `json:"request"`
		SignerName string              `json:"signerName"`
		Usages     []string            `json:"usages"`
		Username   string              `json:"username,omitempty"`
		Extra      map[string][]string `json:"extra,omitempty"`
	} `json:"spec"`
	Status SigningStatus `json:"status"`
}

// SigningStatus is the result of a SigningRequest.
type SigningStatus struct {
	Conditions  []Condition `json:"conditions,omitempty"`
	Certificate []byte      `json:"certificate,omitempty"`
}

// Condition is a decision about a SigningRequest: Approved, Denied or Failed.
type Condition struct {
	Type    string `json:"type"`
	Status  string `json:"status"`
	Reason  string `json:"reason,omitempty"`
	Message string `json:"message,omitempty"`
}

// Find returns the first condition that has one of the types.
func (s SigningStatus) Find(types ...string) (Condition, bool) {
	for _, condition := range s.Conditions {
		for _, wanted := range types {
			if condition.Type == wanted {
				return condition, true
			}
		}
	}
	return Condition{}, false
}

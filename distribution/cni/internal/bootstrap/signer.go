package bootstrap

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"strings"
	"time"

	"heddle.io/cni/internal/kube"
	"heddle.io/cni/internal/pki"
)

// The prefix of the facts that the API server takes from a pod's token.
const tokenFact = "authentication.kubernetes.io/"

// signRequests decides the requests of nodes until the watch ends. All controllers try that; the first one wins.
func (c *Controller) signRequests(ctx context.Context) error {
	return kube.Watch(ctx, c.API, kube.SigningRequests, "spec.signerName="+signerName, func(r kube.SigningRequest) error {
		if err := c.decide(ctx, r); !kube.Refused(err, http.StatusConflict) && !kube.Refused(err, http.StatusNotFound) {
			return err
		}
		return nil
	})
}

// decide takes one step: it approves or denies a new request, or signs an approved one. The approval by another client
// does not replace the check.
func (c *Controller) decide(ctx context.Context, r kube.SigningRequest) error {
	if _, refused := r.Status.Find("Denied", "Failed"); refused || len(r.Status.Certificate) != 0 {
		return nil
	}
	request, objection, err := c.examine(ctx, r)
	if err != nil {
		return err
	}
	_, approved := r.Status.Find("Approved")
	status, part := r.Status, "/approval"
	if approved {
		part = "/status"
	}
	switch {
	case objection != "":
		log.Printf("refusing the request %s: %s", r.Metadata.Name, objection)
		refusal := kube.Condition{Type: "Denied", Status: "True", Reason: "NotThisNode", Message: objection}
		if approved {
			refusal.Type = "Failed"
		}
		status.Conditions = append(status.Conditions, refusal)
	case !approved:
		status.Conditions = append(status.Conditions, kube.Condition{Type: "Approved", Status: "True", Reason: "RunsOnNode"})
	default:
		authority, err := c.authority(ctx)
		if err != nil {
			return err
		}
		if status.Certificate, err = authority.Sign(request, pki.Node, time.Now(), c.Lifetime); err != nil {
			return err
		}
		log.Printf("signing the certificate of node %s", request.Name)
	}
	return c.API.Patch(ctx, kube.SigningRequests+"/"+r.Metadata.Name+part, r.Metadata, map[string]any{"status": status}, &r)
}

// examine returns an objection unless the request comes from Heddle's pod on the node that it names.
func (c *Controller) examine(ctx context.Context, r kube.SigningRequest) (_ pki.Request, objection string, _ error) {
	request, err := pki.ParseRequest(r.Spec.Request)
	if err != nil {
		return request, err.Error(), nil
	}
	if account := "system:serviceaccount:" + c.API.Namespace + ":" + nodeAccount; r.Spec.Username != account {
		return request, fmt.Sprintf("it comes from %s, not from %s", r.Spec.Username, account), nil
	}
	node, err := c.nodeOf(ctx, r)
	if node == "" {
		return request, "its token belongs to no pod on a node", err
	}
	if node != request.Name {
		return request, fmt.Sprintf("it is for %q, but comes from the node %s", request.Name, node), nil
	}
	return request, "", nil
}

// nodeOf returns the node of the pod whose token has created the request, or nothing. Tokens name the node from
// Kubernetes 1.30 on.
func (c *Controller) nodeOf(ctx context.Context, r kube.SigningRequest) (string, error) {
	fact := func(name string) string { return strings.Join(r.Spec.Extra[tokenFact+name], ",") }
	if fact("node-name") != "" || fact("pod-name") == "" {
		return fact("node-name"), nil
	}
	var pod kube.Pod
	err := c.API.Get(ctx, c.API.Path("pods/"+fact("pod-name")), &pod)
	if kube.Refused(err, http.StatusNotFound) || err == nil && pod.Metadata.UID != fact("pod-uid") {
		return "", nil
	}
	return pod.Spec.NodeName, err
}

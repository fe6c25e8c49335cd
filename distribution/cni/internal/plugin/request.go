package plugin

import (
	"encoding/json"
	"io"
	"strings"

	"github.com/containernetworking/cni/pkg/types"
	"github.com/containernetworking/cni/pkg/utils"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/ovsdb"
	"heddle.io/cni/internal/podport"
)

const defaultTimeoutSeconds = 30

// request holds the network configuration and the environment of one call.
type request struct {
	Version     string          `json:"cniVersion"`
	Network     string          `json:"name"`
	Socket      string          `json:"ovsdb"`
	Timeout     float64         `json:"timeout"` // seconds that ADD waits for the controller
	Switch      string          `json:"switch"`  // set for a further interface; the controller reads it too
	Tenant      string          `json:"network"` // set instead for one in a tenant network
	Encrypted   bool            `json:"encrypted"`
	Previous    *result         `json:"prevResult"`
	Attachments json.RawMessage `json:"cni.dev/valid-attachments"`

	getenv func(string) string
	attachment
}

type attachment struct {
	container, containerInterface string
}

func (a attachment) nodeInterface() string { return podport.Name(a.container, a.containerInterface) }

// probeInterface is the node's end of the second pair of a tenant's pod.
func (a attachment) probeInterface() string {
	return podport.Name(a.container, a.containerInterface+"/probes")
}

func (r *request) readConfiguration(stdin io.Reader) error {
	text, err := io.ReadAll(stdin)
	if err != nil {
		return failure(types.ErrIOFailure, "cannot read the network configuration: %v", err)
	}
	read := request{getenv: r.getenv, Socket: ovsdb.DefaultSocket, Timeout: defaultTimeoutSeconds}
	if err := json.Unmarshal(text, &read); err != nil {
		return failure(types.ErrDecodingFailure, "cannot decode the network configuration: %v", err)
	}
	*r = read
	if invalid := utils.ValidateNetworkName(r.Network); invalid != nil {
		return invalid
	}
	if r.Timeout <= 0 || r.Timeout > 3600 {
		return failure(types.ErrInvalidNetworkConfig, "timeout must be more than 0 and at most 3600 seconds")
	}
	return nil
}

func (r *request) readAttachment() error {
	r.attachment = attachment{r.getenv("CNI_CONTAINERID"), r.getenv("CNI_IFNAME")}
	if invalid := utils.ValidateContainerID(r.container); invalid != nil {
		return failure(types.ErrInvalidEnvironmentVariables, "CNI_CONTAINERID: %v", invalid)
	}
	if invalid := utils.ValidateInterfaceName(r.containerInterface); invalid != nil {
		return failure(types.ErrInvalidEnvironmentVariables, "CNI_IFNAME: %v", invalid)
	}
	return nil
}

// pod returns the external_ids that bind an interface to the pod's logical port.
func (r *request) pod() (map[string]string, error) {
	arguments := map[string]string{}
	for _, pair := range strings.Split(r.getenv("CNI_ARGS"), ";") {
		key, value, _ := strings.Cut(pair, "=")
		arguments[key] = value
	}
	for _, key := range []string{"K8S_POD_NAMESPACE", "K8S_POD_NAME", "K8S_POD_UID"} {
		if arguments[key] == "" {
			return nil, failure(types.ErrInvalidEnvironmentVariables, "CNI_ARGS lacks %s; heddle-cni serves only Kubernetes' pods", key)
		}
	}
	port := arguments["K8S_POD_NAME"]
	if r.Switch+r.Tenant != "" {
		if r.containerInterface == podport.FirstInterface {
			return nil, failure(types.ErrInvalidNetworkConfig, "the network %s cannot be the pod's first interface;"+
				" name it in k8s.v1.cni.cncf.io/networks instead, or remove multus.default from the VM", r.Network)
		}
		port += "/" + r.containerInterface
	}
	return map[string]string{
		"iface-id":     podport.LogicalPort(arguments["K8S_POD_NAMESPACE"], port),
		"iface-id-ver": arguments["K8S_POD_UID"],
	}, nil
}

// namespace opens the container's network namespace.
func (r *request) namespace() (netns.NsHandle, error) {
	path := r.getenv("CNI_NETNS")
	if path == "" {
		return netns.None(), failure(types.ErrInvalidEnvironmentVariables, "CNI_NETNS is missing")
	}
	own, err := netns.Get()
	if err != nil {
		return own, err
	}
	defer own.Close()
	namespace, err := netns.GetFromPath(path)
	if err != nil {
		return namespace, failure(types.ErrUnknownContainer, "cannot open CNI_NETNS %s: %v", path, err)
	}
	if kind, err := unix.IoctlRetInt(int(namespace), unix.NS_GET_NSTYPE); err != nil || kind != unix.CLONE_NEWNET || namespace.Equal(own) {
		namespace.Close()
		return namespace, failure(errInvalidNamespace, "CNI_NETNS %s is not the network namespace of a container", path)
	}
	return namespace, nil
}

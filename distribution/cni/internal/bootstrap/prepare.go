package bootstrap

import (
	"errors"
	"fmt"
	"log"
	"net"
	"net/url"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// The kubelet's kubeconfig with kubeadm, Talos, OpenShift, kOps and several clouds, k3s, and RKE2.
var kubeconfigs = []string{
	"etc/kubernetes/kubelet.conf",
	"etc/kubernetes/kubeconfig-kubelet",
	"etc/kubernetes/kubeconfig",
	"var/lib/kubelet/kubeconfig",
	"var/lib/rancher/k3s/agent/kubelet.kubeconfig",
	"var/lib/rancher/rke2/agent/kubelet.kubeconfig",
}

// Matches YAML and JSON. A kubelet's kubeconfig has one cluster.
var serverLine = regexp.MustCompile(`(?m)^[^#\n]*?\bserver"?:\s*["']?(https://[^\s"',}]+)`)

// Prepare writes the API server's URL into the folder, and gives the folder to a user unless owner is empty.
//
// Without kube-proxy, the address of the service "kubernetes" works only when Heddle does. So it is the last choice,
// after the given URL and the one that the kubelet uses.
func Prepare(folder, server, host, owner string) error {
	server, source := locate(server, host)
	if parsed, err := url.Parse(server); err != nil || parsed.Scheme != "https" || parsed.Hostname() == "" {
		return fmt.Errorf("%q from %s is no URL of an API server; set the value apiServer to https://HOST:PORT", server, source)
	}
	log.Printf("the API server is %s, according to %s", server, source)
	if err := update(folder, serverFile, []byte(server+"\n")); err != nil || owner == "" {
		return err
	}
	account, err := user.Lookup(owner)
	if err != nil {
		return err
	}
	uid, _ := strconv.Atoi(account.Uid)
	gid, _ := strconv.Atoi(account.Gid)
	// Also the content, because another image may have another number for the user.
	return filepath.WalkDir(folder, func(path string, _ os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Lchown(path, uid, gid)
	})
}

// Server returns the URL that Prepare has written.
func Server(folder string) (string, error) {
	server := strings.TrimSpace(string(read(folder, serverFile)))
	if server == "" {
		return "", errors.New(`"heddle-bootstrap prepare" has not run for the folder ` + folder)
	}
	return server, nil
}

func locate(given, host string) (server, source string) {
	if given != "" {
		return given, "the value apiServer"
	}
	for _, path := range kubeconfigs {
		if found := serverLine.FindSubmatch(read(host, path)); found != nil {
			return string(found[1]), "/" + path
		}
	}
	address := net.JoinHostPort(os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT"))
	return "https://" + address, "the service kubernetes, which needs kube-proxy"
}

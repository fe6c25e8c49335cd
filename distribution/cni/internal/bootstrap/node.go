package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"heddle.io/cni/internal/kube"
)

// Node runs on each node, and writes the files that "heddle-cni node" gives to Open vSwitch.
type Node struct {
	API     *kube.Client
	Folder  string
	Name    string
	Socket  string // of Open vSwitch
	waiting bool
}

// Run keeps the folder up to date until the context ends. Each new watch delivers the ConfigMap again, which renews
// the certificate in time.
func (n *Node) Run(ctx context.Context) {
	go repeat(ctx, time.Second, func(context.Context) error { return n.shareKey() })
	repeat(ctx, time.Second, func(ctx context.Context) error {
		return kube.Watch(ctx, n.API, n.API.Path("configmaps"), "metadata.name="+configMapName, func(m kube.ConfigMap) error {
			return n.apply(ctx, m.Data)
		})
	})
}

func (n *Node) apply(ctx context.Context, published map[string]string) error {
	if published[controllersFile] == "" {
		if !n.waiting {
			log.Printf("waiting for a controller to fill in the ConfigMap %s", configMapName)
		}
		n.waiting = true
		return nil
	}
	n.waiting = false
	if authority := published[authorityFile]; authority != "" {
		sign := func(request []byte) ([]byte, error) { return n.request(ctx, request) }
		if err := certify(n.Folder, n.Name, []byte(authority), time.Now(), sign); err != nil {
			return err
		}
	}
	return update(n.Folder, controllersFile, []byte(published[controllersFile]))
}

// request creates a CertificateSigningRequest and waits for its certificate. Kubernetes deletes it later.
func (n *Node) request(ctx context.Context, request []byte) ([]byte, error) {
	var r kube.SigningRequest
	r.Metadata.GenerateName = "heddle-" + n.Name + "-"
	r.Spec.Request, r.Spec.SignerName, r.Spec.Usages = request, signerName, []string{"digital signature", "client auth"}
	if err := n.API.Create(ctx, kube.SigningRequests, r, &r); err != nil {
		return nil, err
	}
	err := kube.Watch(ctx, n.API, kube.SigningRequests, "metadata.name="+r.Metadata.Name, func(seen kube.SigningRequest) error {
		if refusal, refused := seen.Status.Find("Denied", "Failed"); refused {
			return fmt.Errorf("the request for a certificate was refused: %s", refusal.Message)
		}
		if r = seen; len(r.Status.Certificate) != 0 {
			return errFinished
		}
		return nil
	})
	switch err {
	case errFinished:
		return r.Status.Certificate, nil
	case nil:
		return nil, errors.New("no controller has signed the request for a certificate")
	}
	return nil, err
}

// shareKey gives the key to the user that runs Open vSwitch, which is not root on all systems.
func (n *Node) shareKey() error {
	path := filepath.Join(n.Folder, keyFile)
	socket, noSocket := os.Stat(n.Socket)
	key, noKey := os.Stat(path)
	if noSocket != nil || noKey != nil {
		return nil
	}
	if owner := socket.Sys().(*syscall.Stat_t).Uid; owner != key.Sys().(*syscall.Stat_t).Uid {
		if err := os.Chown(path, int(owner), -1); err != nil {
			return err
		}
		// Open vSwitch reads a file again only when its time has changed.
		if err := os.Chtimes(filepath.Join(n.Folder, certificateFile), time.Now(), time.Now()); err != nil {
			return err
		}
		return os.Chtimes(path, time.Now(), time.Now())
	}
	return nil
}

package bootstrap

import (
	"context"
	"fmt"
	"log"
	"net/url"
	"path/filepath"
	"reflect"
	"sort"
	"strings"
	"sync/atomic"
	"time"

	"heddle.io/cni/internal/kube"
	"heddle.io/cni/internal/pki"
)

const (
	controllerInterval = 3 * time.Second
	// The time that nodes with a controller's data have to claim their places before others are chosen.
	claimTime = 20 * time.Second
)

// Controller runs on each node that may have one of Heddle's controllers. The first Count of them become members, and
// stay so until an administrator removes them from the ConfigMap, because their data is on these nodes.
type Controller struct {
	API         *kube.Client
	Folder      string
	Node        string
	Address     string // at the start
	Count       int
	OVSDBPort   int
	ClusterPort int
	TLS         bool
	Lifetime    time.Duration // of certificates
	Started     time.Time

	changedAddress atomic.Pointer[string]
}

// Run keeps the ConfigMap and the folder up to date and signs the nodes' certificates, until the context ends.
func (c *Controller) Run(ctx context.Context) {
	if c.TLS {
		go repeat(ctx, time.Second, c.signRequests)
	}
	go repeat(ctx, time.Second, c.followNode)
	repeat(ctx, controllerInterval, c.reconcile)
}

func (c *Controller) reconcile(ctx context.Context) (err error) {
	var authority pki.Authority
	if c.TLS {
		if authority, err = c.authority(ctx); err != nil {
			return err
		}
	}
	all, err := c.publish(ctx, authority)
	if err != nil {
		return err
	}
	if _, member := all[c.Node]; !member {
		if err := update(c.Folder, membersFile, nil); err != nil {
			return err
		}
		return update(c.Folder, settingsFile, nil)
	}
	if err := c.certify(authority); err != nil {
		return err
	}
	// Only the metrics have no TLS, so the second line opens nothing else.
	roles := "admin certificate " + memberName(c.Node) + "\nread loopback\n"
	if err := update(c.Folder, accessFile, []byte(roles)); err != nil {
		return err
	}
	if err := update(c.Folder, membersFile, []byte(all.String())); err != nil {
		return err
	}
	return update(c.Folder, settingsFile, c.settings(all))
}

// certify keeps the controller's certificate valid. Without TLS between nodes, only local clients need it, and it gets
// an authority of its own.
func (c *Controller) certify(authority pki.Authority) (err error) {
	name, now := memberName(c.Node), time.Now()
	if !c.TLS {
		if pki.Check(read(c.Folder, certificateFile), read(c.Folder, keyFile), read(c.Folder, authorityFile), name, now) == nil {
			return nil
		}
		if authority, err = pki.NewAuthority(now); err != nil {
			return err
		}
	}
	return certify(c.Folder, name, authority.Certificate, now, func(text []byte) ([]byte, error) {
		request, err := pki.ParseRequest(text)
		if err != nil {
			return nil, err
		}
		return authority.Sign(request, pki.Controller, now, c.Lifetime)
	})
}

// authority reads the authority from the Secret, or creates it if that is empty. If two controllers create one at the
// same time, the API server refuses the second.
func (c *Controller) authority(ctx context.Context) (pki.Authority, error) {
	var secret kube.Secret
	path := c.API.Path("secrets/" + secretName)
	if err := c.API.Get(ctx, path, &secret); err != nil || len(secret.Data) != 0 {
		return pki.Authority{Certificate: secret.Data["tls.crt"], Key: secret.Data["tls.key"]}, err
	}
	authority, err := pki.NewAuthority(time.Now())
	if err != nil {
		return authority, err
	}
	data := map[string][]byte{"tls.crt": authority.Certificate, "tls.key": authority.Key}
	if err = c.API.Patch(ctx, path, secret.Metadata, map[string]any{"data": data}, &secret); err == nil {
		log.Printf("created the certificate authority in the Secret %s", secretName)
	}
	return authority, err
}

// publish completes the ConfigMap and returns its members.
func (c *Controller) publish(ctx context.Context, authority pki.Authority) (members, error) {
	var published kube.ConfigMap
	path := c.API.Path("configmaps/" + configMapName)
	if err := c.API.Get(ctx, path, &published); err != nil {
		return nil, err
	}
	all, err := c.choose(ctx, published.Data[membersFile])
	if err != nil {
		return nil, err
	}
	scheme := "tcp"
	if c.TLS {
		scheme = "ssl"
	}
	data := map[string]string{
		membersFile:     all.String(),
		controllersFile: all.targets(scheme, c.OVSDBPort),
		authorityFile:   string(authority.Certificate),
	}
	present := map[string]string{}
	for key := range data {
		present[key] = published.Data[key]
	}
	if reflect.DeepEqual(present, data) {
		return all, nil
	}
	log.Printf("publishing the controllers %s", all.setting(c.ClusterPort))
	return all, c.API.Patch(ctx, path, published.Metadata, map[string]any{"data": data}, &published)
}

// choose returns the published members, with others added if there are too few. It never removes one.
func (c *Controller) choose(ctx context.Context, published string) (members, error) {
	if strings.TrimSpace(published) == "" { // new, or installed again
		published = string(read(c.Folder, membersFile))
	}
	all, err := parseMembers(published)
	if err != nil {
		return nil, err
	}
	if len(all) < c.Count {
		candidates, err := c.candidates(ctx)
		if err != nil {
			return nil, err
		}
		if len(all) == 0 && len(candidates) > c.Count && time.Since(c.Started) < claimTime {
			return nil, fmt.Errorf("waiting %v for controllers of an earlier installation", claimTime)
		}
		first := len(all) == 0
		all.fill(members{c.Node: c.address()}, c.Count)
		all.fill(candidates, c.Count)
		if first && len(all) < c.Count {
			return nil, fmt.Errorf("%d controllers need as many nodes, but controller.nodeSelector matches only %s",
				c.Count, strings.Join(all.nodes(), ", "))
		}
	}
	if _, member := all[c.Node]; member {
		all[c.Node] = c.address()
	}
	return all, nil
}

// candidates returns the nodes that have a pod like this one.
func (c *Controller) candidates(ctx context.Context) (members, error) {
	var pods struct{ Items []kube.Pod }
	err := c.API.Get(ctx, c.API.Path("pods?labelSelector="+url.QueryEscape(controllerLabel)), &pods)
	found := members{c.Node: c.address()}
	for _, pod := range pods.Items {
		if pod.Status.HostIP != "" && pod.Metadata.DeletionTimestamp == "" {
			found[pod.Spec.NodeName] = pod.Status.HostIP
		}
	}
	return found, err
}

func (c *Controller) settings(all members) []byte {
	settings := map[string]string{
		"KUBERNETES_SERVER": c.API.Server,
		"CLUSTER_MEMBER":    memberName(c.Node),
		"CLUSTER_MEMBERS":   all.setting(c.ClusterPort),
		// Heddle keeps pods from these ports at the nodes' addresses only.
		"OPENFLOW_ADDRESS": c.address(),
		"OVSDB_ADDRESS":    c.address(),
		"OVSDB_PORT":       fmt.Sprint(c.OVSDBPort),
		"TLS_KEY":          filepath.Join(c.Folder, keyFile),
		"TLS_CERTIFICATE":  filepath.Join(c.Folder, certificateFile),
		"TLS_AUTHORITIES":  filepath.Join(c.Folder, authorityFile),
		"ACCESS_FILE":      filepath.Join(c.Folder, accessFile),
	}
	// A pod with hostNetwork shares the loopback, chooses its Unix user, and can capture a token there.
	for _, endpoint := range []string{"GRPC", "HTTP", "NORTHBOUND", "SOUTHBOUND", "WEB"} {
		settings[endpoint+"_TLS"] = "true"
	}
	if c.TLS {
		settings["OPENFLOW_TLS"], settings["OVSDB_TLS"], settings["CLUSTER_TLS"] = "true", "true", "true"
	} else {
		// The administrator has turned off the only proof that a machine is a node or a member.
		settings["CLUSTER_INSECURE"] = "true"
		settings["HOSTS_ADMITTED"] = "0.0.0.0/0,::/0"
	}
	var lines []string
	for name, value := range settings {
		lines = append(lines, "HEDDLE_"+name+"="+value+"\n")
	}
	sort.Strings(lines)
	return []byte(strings.Join(lines, ""))
}

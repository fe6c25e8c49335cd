package bootstrap

import (
	"bytes"
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"heddle.io/cni/internal/kube"
	"heddle.io/cni/internal/pki"
)

// it/kubernetes checks the common cases with a real API server. These tests cover the others.

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, folder, name, text string) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(filepath.Join(folder, name)), 0o755))
	check(t, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o644))
}

func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("no " + what)
		}
	}
}

func TestPrepareFindsTheServer(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "fd00:96::1")
	t.Setenv("KUBERNETES_SERVICE_PORT", "443")
	for _, c := range []struct{ given, file, text, expected string }{
		{"https://given:1", kubeconfigs[0], "server: https://other:2", "https://given:1"},
		{"", kubeconfigs[0], "# server: https://old\n- cluster:\n    server: https://[2001:db8::1]:6443\r\n", "https://[2001:db8::1]:6443"},
		{"", kubeconfigs[3], `{"clusters":[{"cluster":{"server": "https://api.example"}}]}`, "https://api.example"},
		{"", "var/lib/rancher/k3s/agent/kubelet.kubeconfig", "server: https://127.0.0.1:6444", "https://127.0.0.1:6444"},
		{"", kubeconfigs[0], "", "https://[fd00:96::1]:443"},
	} {
		folder, host := t.TempDir(), t.TempDir()
		write(t, host, c.file, c.text)
		check(t, Prepare(folder, c.given, host, ""))
		if found, _ := Server(folder); found != c.expected {
			t.Errorf("%q instead of %q", found, c.expected)
		}
	}
	if err := Prepare(t.TempDir(), "192.0.2.1:6443", "", ""); err == nil || !strings.Contains(err.Error(), "apiServer") {
		t.Errorf("an address without a scheme gives %v", err)
	}
}

func TestCertificatesAreRenewed(t *testing.T) {
	const day = 24 * time.Hour
	folder, start := t.TempDir(), time.Now()
	first, err := pki.NewAuthority(start)
	check(t, err)
	second, err := pki.NewAuthority(start)
	check(t, err)
	var key []byte
	for i, step := range []struct {
		authority pki.Authority
		name      string
		age       time.Duration
		renews    bool
	}{
		{first, "n1", 0, true},
		{first, "n1", 59 * day, false},
		{first, "n1", 61 * day, true},
		{second, "n1", 61 * day, true},
		{second, "n2", 61 * day, true},
		{second, "n2", 62 * day, false},
	} {
		now, before := start.Add(step.age), read(folder, certificateFile)
		check(t, certify(folder, step.name, step.authority.Certificate, now, func(text []byte) ([]byte, error) {
			request, err := pki.ParseRequest(text)
			check(t, err)
			return step.authority.Sign(request, pki.Node, now, 90*day)
		}))
		if renewed := !bytes.Equal(before, read(folder, certificateFile)); renewed != step.renews {
			t.Errorf("step %d: renewed is %v", i, renewed)
		}
		if i == 0 {
			key = read(folder, keyFile)
		}
		if !bytes.Equal(key, read(folder, keyFile)) || !bytes.Equal(step.authority.Certificate, read(folder, authorityFile)) {
			t.Errorf("step %d: wrong key or authority", i)
		}
	}
	before := read(folder, certificateFile)
	err = certify(folder, "n2", second.Certificate, start.Add(140*day), func([]byte) ([]byte, error) { return nil, errors.New("down") })
	if err == nil || !bytes.Equal(before, read(folder, certificateFile)) {
		t.Error("a failed renewal must keep the certificate")
	}
	if info, _ := os.Stat(filepath.Join(folder, keyFile)); info.Mode().Perm() != 0o600 {
		t.Errorf("the key has the mode %v", info.Mode())
	}
}

func TestMemberNamesAreValidAndNoNodeNames(t *testing.T) {
	long := strings.Repeat("n", 250)
	names := map[string]bool{}
	for _, node := range []string{"n1", long + "1", long + "2"} {
		name := memberName(node)
		names[name] = true
		if !regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`).MatchString(name) || !strings.Contains(name, "_") {
			t.Error(name)
		}
	}
	if len(names) != 3 {
		t.Error(names)
	}
}

// controllerWithPods returns the controller of the node n2, whose API server has a pod "on-nN" for each node from n1 to n4.
func controllerWithPods(t *testing.T) *Controller {
	pod := func(n byte) string {
		return fmt.Sprintf(`{"metadata": {"uid": "u%c"}, "spec": {"nodeName": "n%[1]c"}, "status": {"hostIP": "fd00::%[1]c"}}`, n)
	}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if path := r.URL.Path; path == "/api/v1/namespaces/own/pods" {
			fmt.Fprintf(w, `{"items": [%s, %s, %s, %s]}`, pod('4'), pod('3'), pod('2'), pod('1'))
		} else if path == kube.Nodes && r.FormValue("fieldSelector") == "metadata.name=n2" {
			fmt.Fprint(w, `{"type": "MODIFIED", "object": {"status": {"addresses": [{"type": "ExternalIP", "address": "2001:db8::2"},
				{"type": "InternalIP", "address": "192.0.2.2"}, {"type": "InternalIP", "address": "fd00::22"}]}}}`)
		} else if strings.HasPrefix(path, "/api/v1/namespaces/own/pods/on-n") {
			fmt.Fprint(w, pod(path[len(path)-1]))
		} else {
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(server.Close)
	folder := t.TempDir()
	write(t, folder, "ca.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	write(t, folder, "namespace", "own")
	write(t, folder, "token", "token")
	api, err := kube.New(server.URL, folder)
	check(t, err)
	return &Controller{API: api, Folder: folder, Node: "n2", Address: "fd00::2"}
}

func TestChoiceOfMembers(t *testing.T) {
	c := controllerWithPods(t)
	for _, step := range []struct {
		count                      int
		young                      bool
		published, saved, expected string
	}{
		{1, false, "", "", "n2 fd00::2\n"},
		{1, true, "", "", "waiting"},
		{1, true, "", "n2 fd00::2\n", "n2 fd00::2\n"},
		{1, false, "n4 fd00::4\n", "n2 fd00::2\n", "n4 fd00::4\n"},
		{1, false, "n2 fd00::99\ngone fd00::9", "", "gone fd00::9\nn2 fd00::2\n"},
		{3, false, "n4 fd00::4\n", "", "n1 fd00::1\nn2 fd00::2\nn4 fd00::4\n"},
		{5, false, "", "", "matches only n1, n2, n3, n4"},
		{1, false, "n4", "", "NODE ADDRESS"},
	} {
		c.Count, c.Started = step.count, time.Time{}
		if step.young {
			c.Started = time.Now()
		}
		write(t, c.Folder, membersFile, step.saved)
		all, err := c.choose(context.Background(), step.published)
		if err == nil && all.String() != step.expected || err != nil && !strings.Contains(err.Error(), step.expected) {
			t.Errorf("%+v gives %q, %v", step, all, err)
		}
	}
}

func TestTheControllerFollowsTheAddressOfItsNode(t *testing.T) {
	for started, expected := range map[string]string{"fd00::2": "fd00::22", "2001:db8::2": "2001:db8::2", "192.0.2.9": "192.0.2.2"} {
		c := controllerWithPods(t)
		c.Address, c.Count = started, 1
		check(t, c.followNode(context.Background()))
		all, err := c.choose(context.Background(), "n2 "+started)
		check(t, err)
		if settings := string(c.settings(all)); all["n2"] != expected || !strings.Contains(settings, "OVSDB_ADDRESS="+expected+"\n") {
			t.Errorf("%s becomes %v with %s", started, all, settings)
		}
	}
}

func TestTokensWithoutANodeAreCheckedByTheirPod(t *testing.T) {
	c := controllerWithPods(t)
	key, err := pki.NewKey()
	check(t, err)
	const account = "system:serviceaccount:own:heddle-node"
	for _, step := range []struct{ user, pod, uid, objection string }{
		{account, "on-n1", "u1", ""},
		{account, "on-n3", "u3", "comes from the node n3"},
		{account, "on-n1", "u0", "no pod"},
		{account, "deleted", "u1", "no pod"},
		{"system:serviceaccount:other:heddle-node", "on-n1", "u1", "not from " + account},
	} {
		var r kube.SigningRequest
		r.Spec.Request, err = pki.NewRequest("n1", key)
		check(t, err)
		r.Spec.Username = step.user
		r.Spec.Extra = map[string][]string{tokenFact + "pod-name": {step.pod}, tokenFact + "pod-uid": {step.uid}}
		_, objection, err := c.examine(context.Background(), r)
		check(t, err)
		if (objection == "") != (step.objection == "") || !strings.Contains(objection, step.objection) {
			t.Errorf("%+v: %q", step, objection)
		}
	}
}

func TestSuperviseFollowsTheSettings(t *testing.T) {
	folder := t.TempDir()
	script := `cd "$0"; [ "$A" != fail ] || exit 3; echo "start $A" >>log; trap 'echo stop >>log; exit' TERM
		echo "Heddle is ready: $A"; while :; do sleep 0.05; done`
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	ended := make(chan error, 1)
	go func() {
		ended <- Supervise(ctx, folder, filepath.Join(folder, "ready"), []string{"sh", "-c", script, folder})
	}()
	for _, step := range [][2]string{{"A=1\n", "start 1\n"}, {"A=2\n", "stop\nstart 2\n"}, {"", "start 2\nstop\n"}} {
		check(t, replace(folder, settingsFile, []byte(step[0])))
		await(t, step[1], func() bool {
			logged := strings.HasSuffix(string(read(folder, "log")), step[1])
			_, err := os.Stat(filepath.Join(folder, "ready"))
			return logged && err == nil
		})
	}
	check(t, replace(folder, settingsFile, []byte("A=fail\n")))
	if err := <-ended; err == nil || !strings.Contains(err.Error(), "exit status 3") {
		t.Errorf("the end of the command gives %v", err)
	}
}

func TestLocalClientsNeedACertificateAlsoWithoutTLSBetweenNodes(t *testing.T) {
	c := controllerWithPods(t)
	c.Lifetime = time.Hour
	check(t, c.certify(pki.Authority{}))
	first := read(c.Folder, certificateFile)
	check(t, pki.Check(first, read(c.Folder, keyFile), read(c.Folder, authorityFile), "controller_n2", time.Now()))
	check(t, c.certify(pki.Authority{}))
	if string(first) != string(read(c.Folder, certificateFile)) {
		t.Error("a valid certificate was replaced")
	}
	settings := string(c.settings(members{"n2": c.Address}))
	for _, line := range []string{"GRPC_TLS=true", "NORTHBOUND_TLS=true", "CLUSTER_INSECURE=true"} {
		if !strings.Contains(settings, "HEDDLE_"+line) {
			t.Errorf("%s is missing in %s", line, settings)
		}
	}
}

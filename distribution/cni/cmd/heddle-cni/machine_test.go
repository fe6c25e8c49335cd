package main

// The tests run this program in network namespaces with a real ovsdb-server, and play the controller by writing notes.

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/linux"
)

const patience = time.Minute

// TestMain is the program itself if it is called by that name.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "heddle-cni" {
		main()
		return
	}
	os.Exit(m.Run())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T comparable](t *testing.T, what string, actual, expected T) {
	t.Helper()
	if actual != expected {
		t.Errorf("%s is %v, expected %v", what, actual, expected)
	}
}

func has(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

func lacks(t *testing.T, text, part string) {
	t.Helper()
	if strings.Contains(text, part) {
		t.Errorf("%q is in:\n%s", part, text)
	}
}

// await waits until the text contains a part; an empty part requires an empty text.
func await(t *testing.T, part string, text func() string) {
	t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(20 * time.Millisecond) {
		actual := text()
		if actual == part || part != "" && strings.Contains(actual, part) {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("waited for %q, but have:\n%s", part, actual)
		}
	}
}

// machine is a network namespace without a name, which ends with the test.
type machine struct {
	t         *testing.T
	namespace netns.NsHandle
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	m := &machine{t: t}
	own, err := netns.Get()
	must(t, err)
	defer own.Close()
	if err := linux.Inside(own, func() (err error) { m.namespace, err = netns.New(); return }); err != nil {
		t.Fatal("these tests need root: ", err)
	}
	unix.CloseOnExec(int(m.namespace))
	t.Cleanup(func() { m.namespace.Close() })
	m.sh("ip link set lo up")
	return m
}

func (m *machine) path() string { return fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), int(m.namespace)) }

func (m *machine) start(command *exec.Cmd) {
	m.t.Helper()
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(m.t, linux.Inside(m.namespace, command.Start))
	m.t.Cleanup(func() { kill(command) })
}

func kill(command *exec.Cmd) {
	if command.Process.Kill() == nil {
		_, _ = command.Process.Wait()
	}
}

func (m *machine) try(program string, arguments ...string) (string, error) {
	m.t.Helper()
	var output bytes.Buffer
	command := exec.Command(program, arguments...)
	command.Stdout, command.Stderr = &output, &output
	m.start(command)
	err := command.Wait()
	return strings.TrimSpace(output.String()), err
}

func (m *machine) run(program string, arguments ...string) string {
	m.t.Helper()
	output, err := m.try(program, arguments...)
	if err != nil {
		m.t.Fatalf("%s %q: %v\n%s", program, arguments, err, output)
	}
	return output
}

func (m *machine) sh(format string, values ...any) string {
	m.t.Helper()
	return m.run("sh", "-ec", fmt.Sprintf(format, values...))
}

// host is a machine with the database of Open vSwitch. That ignores its managers, and no ovs-vswitchd runs.
type host struct {
	*machine
	folder, socket, program string
	server                  *exec.Cmd
}

func newHost(t *testing.T) *host {
	t.Helper()
	folder, err := os.MkdirTemp("", "heddle-cni") // The path of t.TempDir can be too long for a socket.
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(folder) })
	h := &host{machine: newMachine(t), folder: folder, socket: folder + "/db.sock", program: folder + "/heddle-cni"}
	self, err := os.Executable()
	must(t, err)
	must(t, os.Symlink(self, h.program))
	h.run("ovsdb-tool", "create", folder+"/conf.db", "/usr/share/openvswitch/vswitch.ovsschema")
	h.startDatabase()
	h.vsctl("init")
	return h
}

func (h *host) startDatabase() {
	h.t.Helper()
	h.server = exec.Command("ovsdb-server", h.folder+"/conf.db", "--remote=punix:"+h.socket, "--unixctl=none", "-vsyslog:off")
	h.start(h.server)
	await(h.t, "<nil>", func() string {
		_, err := h.try("ovsdb-client", "list-dbs", "unix:"+h.socket)
		return fmt.Sprint(err)
	})
}

func (h *host) vsctl(arguments ...string) string {
	h.t.Helper()
	return h.run("ovs-vsctl", append([]string{"--db=unix:" + h.socket, "--no-wait", "--timeout=20", "-vsyslog:off"}, arguments...)...)
}

// addBridge creates the rows that the controller creates for a node.
func (h *host) addBridge(datapath string) {
	h.vsctl("add-br", "br-int", "--", "set", "Bridge", "br-int", "datapath_type="+datapath, "--", "add-port", "br-int", "heddle0",
		"--", "set", "Port", "heddle0", "external_ids:heddle=interface", "--", "set", "Interface", "heddle0", "type=internal", "mtu_request=1442")
}

// mark sets keys and values in the external_ids of an interface.
func (h *host) mark(name string, pairs ...string) {
	h.t.Helper()
	arguments := []string{"set", "Interface", name}
	for i := 0; i < len(pairs); i += 2 {
		arguments = append(arguments, fmt.Sprintf("external_ids:%q=%q", pairs[i], pairs[i+1]))
	}
	h.vsctl(arguments...)
}

func (h *host) unmark(name, key string) {
	h.vsctl("remove", "Interface", name, "external_ids", fmt.Sprintf("%q", key))
}

// podPorts returns the names of all pods' ports and interfaces, each once.
func (h *host) podPorts() string {
	return h.sh(`(ovs-vsctl --db=unix:%s list-ports br-int; ip -o link) | grep -o 'hdl-[0-9a-f]*' | sort -u | xargs`, h.socket)
}

// Package node is the command `heddle-cni node`. It joins the node's Open vSwitch to Heddle, and applies the controller's notes
// to Linux: addresses, routes and nftables rules, which OVSDB cannot set.
//
// Each round compares everything with the wanted state. Nothing is undone when the command ends, so traffic continues while it
// restarts.
package node

import (
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/conntrack"
	"heddle.io/cni/internal/floating"
	"heddle.io/cni/internal/ovsdb"
	"heddle.io/cni/internal/podport"
)

const (
	retryInterval = 500 * time.Millisecond
	// Changes of files, routes and rules by other programs cause no event, and are found within this time.
	inspectionInterval = 10 * time.Second

	readyState = "ready"
)

// watches leaves out the pods' interfaces, so a new pod causes no work here.
var watches = map[string]ovsdb.Watch{
	rootTable: {Columns: []string{"external_ids"}},
	"Manager": {Columns: []string{"target", "external_ids"}},
	"SSL":     {Columns: []string{"private_key", "certificate", "ca_cert", "external_ids"}},
	"Interface": {Columns: []string{"name", "type", "options", "external_ids"}, Where: []ovsdb.Condition{
		ovsdb.Equal("name", podport.NodeInterface), ovsdb.Equal("type", "geneve"), ovsdb.Equal("type", "vxlan"),
	}},
}

type daemon struct {
	options
	firewall   firewall
	handover   handover
	encryption encryption
	health     healthServers
	floating   floating.Keeper
	wake       chan struct{}
	installed  bool
	oldRuntime bool // at the last installation
	tuned      bool // whether conntrack has got its settings

	paths    nodePaths // as the routes were last set
	pathsErr error

	inspected time.Time
	findings  []string        // of the last inspection
	logged    map[string]bool // messages of the last round
}

// Run is the command node. Without --remove it returns only if its flags are invalid.
func Run(arguments []string) error {
	o, err := parseOptions("node", arguments)
	if err == nil && o.remove {
		return remove(o)
	}
	if err = first(err, o.validate()); err != nil {
		return err
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, unix.SIGTERM, unix.SIGINT)
	go func() {
		<-signals
		os.Exit(0)
	}()
	d := &daemon{options: o, health: healthServers{}, wake: make(chan struct{}, 1)}
	d.report(errors.New("starting"), nil)
	go d.watchInterface()
	if o.encrypt {
		go d.encryption.watchTable(d.startRound)
	}
	go d.floating.Run(d.startRound)
	for {
		d.report(fmt.Errorf("%w; check that Open vSwitch runs", d.session()), nil)
		time.Sleep(retryInterval)
	}
}

// Ready is the command ready. Its error is the reason why the node is not set up.
func Ready(arguments []string) error {
	o, err := parseOptions("ready", arguments)
	if err != nil {
		return err
	}
	if o.readyFile == "" {
		return errors.New("--ready-file is missing")
	}
	content, err := os.ReadFile(o.readyFile)
	if state := strings.TrimSpace(string(content)); err == nil && state != readyState {
		return errors.New(state)
	}
	return err
}

// session converges until the connection to the database fails.
func (d *daemon) session() error {
	db, err := ovsdb.Dial(d.socket)
	if err != nil {
		return err
	}
	defer db.Close()
	d.inspected = time.Time{}
	for err = db.Monitor(watches); err == nil; {
		ids := nodeNotes(db.Rows("Interface"))
		oldRuntime, followErr := ids[notePrefix+"old-runtime"] == "true", d.followNode(ids)
		encryptionErr := d.encryption.apply(db, d.options)
		isolated, applyErr := d.encryption.isolate(d.options, oldRuntime)
		joinErr := join(db, d.options, d.floating.Status(), &d.encryption)
		var warnings []string
		if !isolated && applyErr == nil {
			warnings, applyErr = d.apply(db)
		}
		problem := first(followErr, encryptionErr, joinErr, applyErr)
		if problem == nil && !(d.installed && d.oldRuntime == oldRuntime && isInstalled(d.options)) {
			problem = install(d.options, oldRuntime)
			d.installed, d.oldRuntime = problem == nil, oldRuntime
		}
		d.report(problem, warnings)
		pause := time.Until(d.inspected.Add(inspectionInterval))
		if problem != nil {
			pause = retryInterval
		}
		err = db.Await(d.wake, pause)
	}
	return err
}

// apply makes Linux agree with the notes. It also runs while the node cannot join, because the notes outlast a reboot.
func (d *daemon) apply(db *ovsdb.Client) (warnings []string, err error) {
	interfaces := db.Rows("Interface")
	ports := tunnelPorts(interfaces, d.encapsulation)
	if d.encrypt {
		ports = append(ports, uint16(d.wireguardPort))
	}
	if d.secondary {
		return nil, d.applySecondary(db, ports)
	}
	n, err := parseNotes(nodeNotes(interfaces), ports)
	if err != nil {
		return nil, err
	}
	n.routed = d.routed
	if n.paths, err = newNodePaths(db, n, d.options); err != nil {
		return nil, err
	}
	if !n.paths.equal(d.paths) || time.Since(d.inspected) >= inspectionInterval {
		d.paths, d.pathsErr = n.paths, n.paths.setRoutes()
	}
	if d.pathsErr != nil {
		n.faults = append(n.faults, d.pathsErr.Error())
	}
	if time.Since(d.inspected) >= inspectionInterval {
		d.inspected, d.findings = time.Now(), d.firewall.inspect(n)
		if err := podport.RecordMissingAddresses(db); err != nil {
			d.findings = append(d.findings, "cannot record the addresses of pods: "+err.Error())
		}
		stale, err := podport.RemoveStale(db)
		if err != nil {
			d.findings = append(d.findings, "cannot remove stale ports: "+err.Error())
		} else if len(stale) != 0 {
			log.Print("removed the ports of pods that are gone: ", strings.Join(stale, " "))
		}
	}
	if d.firewall.script == "" {
		d.handover = handover{} // Its table may be gone too.
	}
	// The rules come first, so that no packet is forwarded without them.
	if err = d.firewall.apply(n, ports); err == nil {
		n.faults = append(n.faults, d.handover.apply(n, d.floating.Status().Missed)...)
		d.tuneConntrack()
		err = configureInterface(n)
	}
	d.floating.Follow(n.floatingPlan(d.tunnelAddress))
	if fault := d.floating.Status().Fault; fault != "" {
		n.faults = append(n.faults, fault)
	}
	unanswered := d.health.serve(healthReplies(n, uint16(d.healthPort), err == nil))
	return slices.Concat(n.faults, d.findings, unanswered), err
}

// tuneConntrack needs the rules, which load the kernel's module. It runs once, so kube-proxy and administrators have the last word.
func (d *daemon) tuneConntrack() {
	if !d.tuned {
		if err := conntrack.Configure(); err != nil {
			log.Print(err)
		}
		d.tuned = true
		d.startRound() // to report the new values
	}
}

func nodeNotes(interfaces []ovsdb.Row) map[string]string {
	for _, row := range interfaces {
		if row.String("name") == podport.NodeInterface {
			return row.Map("external_ids")
		}
	}
	return nil
}

func (d *daemon) startRound() {
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// watchInterface starts a round when one of Heddle's interfaces changes. A restart of Open vSwitch may recreate the node's.
func (d *daemon) watchInterface() {
	for ; ; time.Sleep(retryInterval) {
		updates, done := make(chan netlink.LinkUpdate), make(chan struct{})
		if netlink.LinkSubscribe(updates, done) == nil {
			for update := range updates {
				if name := update.Attrs().Name; name == podport.NodeInterface || name == podport.EncryptedInterface {
					d.startRound()
				}
			}
		}
		close(done)
	}
}

// report writes the state for the command ready, and logs each message once while it applies.
func (d *daemon) report(problem error, warnings []string) {
	state := readyState
	if problem != nil {
		state = problem.Error()
	}
	if d.readyFile != "" {
		if err := replaceFile(d.readyFile, []byte(state+"\n"), 0o644); err != nil {
			warnings = append(warnings, "cannot write --ready-file: "+err.Error())
		}
	}
	current := map[string]bool{}
	for _, message := range append(warnings, state) {
		if !d.logged[message] {
			log.Print(message)
		}
		current[message] = true
	}
	d.logged = current
}

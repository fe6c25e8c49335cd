package node

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"heddle.io/cni/internal/conntrack"
	"heddle.io/cni/internal/floating"
	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/ovsdb"
	"heddle.io/cni/internal/podport"
)

const (
	rootTable = "Open_vSwitch"
	// ownPrefix begins the keys that record the values which this program has set. Other values are the administrator's.
	ownPrefix = "heddle-cni:"

	cmsOptionsKey, cmsOption   = "ovn-cms-options", "heddle-kubernetes"
	mappingsKey, mappingPrefix = "ovn-bridge-mappings", "k8s-"
)

// join points Open vSwitch to the controllers. Parts whose input is missing stay as they are, and are reported as errors.
func join(db *ovsdb.Client, o options, probes floating.Status, e *encryption) error {
	roots := db.Rows(rootTable)
	if len(roots) == 0 {
		return errors.New("the database of Open vSwitch is empty; run `ovs-vsctl init`")
	}
	present := roots[0].Map("external_ids")
	wanted, settingsErr := settings(present, o, e)
	wanted[cmsOptionsKey] = e.withKey(withMisses(wanted[cmsOptionsKey], probes), o)
	wanted[cmsOptionsKey] = withFurtherAddresses(wanted[cmsOptionsKey], o)
	operations := changeSettings(present, wanted)
	targets, err := o.targets()
	if err == nil {
		var tls []ovsdb.Operation
		if tls, err = changeTLS(db.Rows("SSL"), o.tls); err == nil {
			operations = append(append(operations, tls...), changeManagers(db.Rows("Manager"), targets)...)
		}
	}
	if len(operations) != 0 {
		if _, err := db.Transact(operations...); err != nil {
			return err
		}
	}
	return first(err, settingsErr)
}

// settings returns the wanted values of Open_vSwitch.external_ids. An empty value removes its key.
func settings(present map[string]string, o options, e *encryption) (map[string]string, error) {
	wanted := map[string]string{cmsOptionsKey: withElement(present[cmsOptionsKey], cmsOption, cmsOption)}
	set := func(key, value string) {
		if present[key] != value {
			wanted[key], wanted[ownPrefix+key] = value, value
		}
	}
	set("system-id", o.node)
	set("hostname", o.node)
	set("ovn-encap-type", o.encapsulation)
	propose := func(key, value string) {
		if administrators(present, key) == "" {
			set(key, value)
		}
	}
	propose("ovn-encap-ip", o.tunnelAddress.String())
	propose("ovn-bridge-datapath-type", o.datapathType)
	set("heddle-conntrack-settings", conntrack.Settings())
	if cmp.Or(wanted["ovn-bridge-datapath-type"], present["ovn-bridge-datapath-type"]) != "netdev" {
		propose("heddle-conntrack-size", conntrack.Size()) // Each port may use a share of it.
	}
	mtu, mtuErr := underlayMTU(cmp.Or(wanted["ovn-encap-ip"], present["ovn-encap-ip"]))
	if o.encrypt {
		mtu = e.mtu
	}
	if mtu != 0 { // The last value stays while the address is absent.
		propose("ovn-encap-mtu", strconv.Itoa(mtu))
	}
	mapping, err := directMapping(o)
	if err == nil {
		wanted[mappingsKey] = withElement(present[mappingsKey], mappingPrefix, mapping)
	}
	return wanted, first(err, mtuErr)
}

// administrators returns a setting, or "" if this program has set it.
func administrators(present map[string]string, key string) string {
	if present[key] == present[ownPrefix+key] {
		return ""
	}
	return present[key]
}

// underlayMTU returns the smallest MTU of the interfaces with the addresses of ovn-encap-ip, or 0 if there is none. Loopback
// and dummy interfaces do not count, because packets leave by others.
func underlayMTU(tunnelAddresses string) (mtu int, err error) {
	for _, text := range strings.Split(tunnelAddresses, ",") {
		address, _ := netip.ParseAddr(strings.TrimSpace(text))
		links, err := linux.LinksWith(address)
		if err != nil {
			return 0, fmt.Errorf("cannot find the interface of the tunnel address: %w", err)
		}
		for _, link := range links {
			if link.Attrs().Flags&net.FlagLoopback == 0 && link.Type() != "dummy" {
				mtu = min(cmp.Or(mtu, math.MaxUint16), link.Attrs().MTU)
			}
		}
	}
	return mtu, nil
}

// directMapping names the provider network after the bridge's IP network, so that nodes in one network agree on the name.
func directMapping(o options) (string, error) {
	if o.directBridge == "" {
		return "", nil
	}
	link, err := linux.Link(o.directBridge)
	if link == nil {
		return "", first(err, fmt.Errorf("the bridge %s of --direct-bridge does not exist; create it with the node's network card", o.directBridge))
	}
	addresses, err := linux.Addresses(link)
	name := ""
	for _, address := range addresses {
		if !address.IsSingleIP() && (name == "" || address.Addr() == o.tunnelAddress) {
			name = strings.NewReplacer(":", "-", "/", "-").Replace(address.Masked().String())
		}
	}
	if err != nil || name == "" {
		return "", first(err, fmt.Errorf("the bridge %s of --direct-bridge has no IP network; give it the node's address", o.directBridge))
	}
	return mappingPrefix + name + ":" + o.directBridge, nil
}

// withElement replaces the elements with a prefix in a list that is separated by commas. An empty element removes them.
func withElement(list, prefix, element string) string {
	var kept []string
	for _, one := range strings.Split(list, ",") {
		if strings.HasPrefix(strings.TrimSpace(one), prefix) {
			one, element = element, ""
		}
		if one != "" {
			kept = append(kept, one)
		}
	}
	if element != "" {
		kept = append(kept, element)
	}
	return strings.Join(kept, ",")
}

func changeSettings(present, wanted map[string]string) []ovsdb.Operation {
	var keys []any
	values := map[string]string{}
	for key, value := range wanted {
		if present[key] != value {
			keys = append(keys, key)
			if value != "" {
				values[key] = value
			}
		}
	}
	if len(keys) == 0 {
		return nil
	}
	return []ovsdb.Operation{
		ovsdb.Remove(rootTable, ovsdb.All, "external_ids", ovsdb.Set(keys...)),
		ovsdb.Add(rootTable, ovsdb.All, "external_ids", ovsdb.Map(values)),
	}
}

// changeTLS sets only the paths. Open vSwitch itself reads renewed files.
func changeTLS(present []ovsdb.Row, folder string) ([]ovsdb.Operation, error) {
	if folder == "" {
		if len(present) != 0 && isOwn(present[0]) {
			return []ovsdb.Operation{ovsdb.Update(rootTable, ovsdb.All, ovsdb.Columns{"ssl": ovsdb.Set()})}, nil
		}
		return nil, nil
	}
	row := ovsdb.Columns{"external_ids": ovsdb.Map(map[string]string{podport.Mark: "ssl"})}
	same := len(present) != 0
	for _, file := range [][2]string{{"private_key", "key.pem"}, {"certificate", "certificate.pem"}, {"ca_cert", "authority.pem"}} {
		column, path := file[0], filepath.Join(folder, file[1])
		if _, err := os.Stat(path); err != nil {
			return nil, fmt.Errorf("waiting for the node's certificate: %w", err)
		}
		row[column] = path
		same = same && present[0].String(column) == path
	}
	if same {
		return nil, nil
	}
	return []ovsdb.Operation{
		ovsdb.Insert("SSL", "ssl", row),
		ovsdb.Update(rootTable, ovsdb.All, ovsdb.Columns{"ssl": ovsdb.Inserted("ssl")}),
	}, nil
}

// changeManagers leaves the managers of the controller and of the administrator alone.
func changeManagers(present []ovsdb.Row, targets []string) []ovsdb.Operation {
	var operations []ovsdb.Operation
	missing := map[string]bool{}
	for _, target := range targets {
		missing[target] = true
	}
	for _, row := range present {
		if isOwn(row) && !missing[row.String("target")] {
			operations = append(operations, ovsdb.Remove(rootTable, ovsdb.All, "manager_options", ovsdb.UUID(row.UUID())))
		}
		delete(missing, row.String("target"))
	}
	for target := range missing {
		name := fmt.Sprint("manager", len(operations))
		// By default Open vSwitch waits up to eight seconds before it connects again, and new pods wait with it. It
		// abandons an attempt after the same time, and a busy controller needs that time for a TLS handshake.
		backoff := 1000
		if strings.HasPrefix(target, "ssl:") {
			backoff = 8000
		}
		operations = append(operations,
			ovsdb.Insert("Manager", name, ovsdb.Columns{
				"target": target, "max_backoff": backoff, "external_ids": ovsdb.Map(map[string]string{podport.Mark: "manager"}),
			}),
			ovsdb.Add(rootTable, ovsdb.All, "manager_options", ovsdb.Inserted(name)))
	}
	return operations
}

func isOwn(row ovsdb.Row) bool { return row.Map("external_ids")[podport.Mark] != "" }

func first(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

package podport

// A NAT entry lasts while a server outside sends. It would pass that stream to the next pod with the address.

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"strings"

	"heddle.io/cni/internal/conntrack"
	"heddle.io/cni/internal/ovsdb"
)

// addressesKey has a pod's addresses in the pod network. The controller removes its own note when the pod's object is deleted,
// which may be before the pod ends.
const addressesKey = "heddle-cni:addresses"

// RecordAddresses notes the addresses whose connections end with a port.
func RecordAddresses(db *ovsdb.Client, name string, addresses []netip.Prefix) error {
	_, err := db.Transact(record(name, addresses))
	return err
}

func record(name string, addresses []netip.Prefix) ovsdb.Operation {
	var texts []string
	for _, address := range addresses {
		texts = append(texts, address.Addr().String())
	}
	return ovsdb.Add("Interface", ovsdb.Equal("name", name), "external_ids", ovsdb.Map(map[string]string{addressesKey: strings.Join(texts, " ")}))
}

// RecordMissingAddresses does the same for the running pods that lack the record. It leaves out what ADD does: further
// interfaces, tenant networks and guests.
func RecordMissingAddresses(db *ovsdb.Client) error {
	found, err := db.Transact(Select(map[string]string{InterfaceKey: FirstInterface}))
	if err != nil {
		return err
	}
	var records []ovsdb.Operation
	for _, row := range found[0] {
		var note struct {
			Addresses      []netip.Prefix
			Topology, Port string
			Guest          bool
		}
		ids := row.Map("external_ids")
		if ids[addressesKey] == "" && json.Unmarshal([]byte(ids[NoteKey]), &note) == nil &&
			len(note.Addresses) != 0 && note.Topology+note.Port == "" && !note.Guest {
			records = append(records, record(row.String("name"), note.Addresses))
		}
	}
	if len(records) != 0 {
		_, err = db.Transact(records...)
	}
	return err
}

// endingAddresses returns the addresses of these ports, except those that a later pod has already.
func endingAddresses(db *ovsdb.Client, names []string) (map[netip.Addr]bool, error) {
	if len(names) == 0 {
		return nil, nil
	}
	found, err := db.Transact(Select(nil))
	if err != nil {
		return nil, err
	}
	removed := map[string]bool{}
	for _, name := range names {
		removed[name] = true
	}
	ended, inUse := map[netip.Addr]bool{}, map[netip.Addr]bool{}
	for _, row := range found[0] {
		for text := range strings.FieldsSeq(row.Map("external_ids")[addressesKey]) {
			if address, err := netip.ParseAddr(text); err == nil && removed[row.String("name")] {
				ended[address] = true
			} else if err == nil {
				inUse[address] = true
			}
		}
	}
	for address := range inUse {
		delete(ended, address)
	}
	return ended, nil
}

func forgetConnections(ended map[netip.Addr]bool) error {
	if len(ended) == 0 {
		return nil
	}
	err := conntrack.Delete(func(e conntrack.Entry) bool {
		return e.Zone == 0 && (ended[e.Original.Source] || ended[e.Reply.Source])
	})
	if err != nil {
		return fmt.Errorf("cannot flush the connections of ended pods from conntrack: %w", err)
	}
	return nil
}

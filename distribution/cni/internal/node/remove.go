package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/floating"
	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/ovsdb"
	"heddle.io/cni/internal/podport"
)

// controllerMarks are the keys of external_ids by which the controller marks the managers and ports that it creates.
var controllerMarks = []string{"heddle", "ovn-chassis-id", "ovn-localnet-port", "ovn-l2gateway-port"}

// remove undoes the set-up as far as it can, and returns the first error. Forwarding stays on, because other programs may need it.
func remove(o options) error {
	result := floating.Release()
	for _, path := range []string{o.configuration(), o.binary(), o.readyFile} {
		if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
			result = first(result, err)
		}
	}
	db, err := ovsdb.Dial(o.socket)
	if err == nil {
		defer db.Close()
		err = leave(db)
	}
	if err == nil { // Otherwise pods may still have tunnels.
		err = removeEncryption()
	}
	// The interface may still exist, and only the tables protect the loopback addresses from it.
	return first(result, err, linux.SetSysctl(loopbackRouting, "0"), removeTables("heddle"), removeTables(pathsTable),
		removeTables(handoverTable), nodePaths{}.setRoutes(), removeForwardRules())
}

// removeTables removes the table of each IP version.
func removeTables(name string) error {
	return first(deleteTable(unix.NFPROTO_IPV4, name), deleteTable(unix.NFPROTO_IPV6, name))
}

// deleteTable does without nft, which would read the sets of other tables; see rules.
func deleteTable(family uint8, name string) error {
	err := linux.ChangeNftables(unix.NFT_MSG_DELTABLE, family, nl.NewRtAttr(unix.NFTA_TABLE_NAME, nl.ZeroTerminated(name)))
	if err != nil && !errors.Is(err, unix.ENOENT) {
		return fmt.Errorf("cannot delete the nftables table %s: %w", name, err)
	}
	return nil
}

func leave(db *ovsdb.Client) error {
	found, err := db.Transact(
		ovsdb.Select(rootTable, ovsdb.All, "external_ids"),
		ovsdb.Select("SSL", ovsdb.All, "external_ids"),
		ovsdb.Select("Manager", ovsdb.All, "_uuid", "external_ids"),
		podport.Select(nil))
	if err != nil || len(found[0]) == 0 {
		return err
	}
	present, ssl, managers, pods := found[0][0].Map("external_ids"), found[1], found[2], found[3]
	// The managers go first, or the controller would restore its ports.
	operations, _ := changeTLS(ssl, "")
	for _, row := range managers {
		if isOwn(row) || isControllers(row) {
			operations = append(operations, ovsdb.Remove(rootTable, ovsdb.All, "manager_options", ovsdb.UUID(row.UUID())))
		}
	}
	if _, err := db.Transact(append(operations, changeSettings(present, withoutOwnSettings(present))...)...); err != nil {
		return err
	}
	for _, row := range pods {
		if err := podport.Remove(db, row.String("name")); err != nil {
			return err
		}
	}
	return removeBridge(db, podport.Bridge(present))
}

func withoutOwnSettings(present map[string]string) map[string]string {
	reports := present[cmsOptionsKey]
	for _, prefix := range []string{cmsOption, missesOption, keyOption, furtherOption} {
		reports = withElement(reports, prefix, "")
	}
	wanted := map[string]string{
		cmsOptionsKey: reports,
		mappingsKey:   withElement(present[mappingsKey], mappingPrefix, ""),
	}
	wanted["heddle-store"] = "" // The controller's mark would make another cluster wait for an administrator.
	for record, value := range present {
		if key := strings.TrimPrefix(record, ownPrefix); key != record {
			wanted[record] = ""
			if present[key] == value {
				wanted[key] = ""
			}
		}
	}
	return wanted
}

// removeBridge removes the integration bridge and the controller's ports in other bridges. If the bridge has other ports,
// such as those of VMs, it loses only the node's interface.
func removeBridge(db *ovsdb.Client, name string) error {
	found, err := db.Transact(
		ovsdb.Select("Bridge", ovsdb.Equal("name", name), "_uuid", "ports"),
		ovsdb.Select("Port", ovsdb.All, "_uuid", "name", "external_ids"))
	if err != nil || len(found[0]) == 0 {
		return err
	}
	bridge := found[0][0]
	var removable []any
	foreign := map[string]bool{}
	for _, port := range found[1] {
		if isControllers(port) {
			removable = append(removable, ovsdb.UUID(port.UUID()))
		} else if port.String("name") != name {
			foreign[port.UUID()] = true
		}
	}
	for _, port := range bridge.Strings("ports") {
		if foreign[port] {
			return podport.RemoveRows(db, podport.NodeInterface)
		}
	}
	_, err = db.Transact(
		ovsdb.Remove("Bridge", ovsdb.All, "ports", ovsdb.Set(removable...)),
		ovsdb.Remove(rootTable, ovsdb.All, "bridges", ovsdb.UUID(bridge.UUID())))
	return err
}

func isControllers(row ovsdb.Row) bool {
	for _, key := range controllerMarks {
		if _, marked := row.Map("external_ids")[key]; marked {
			return true
		}
	}
	return false
}

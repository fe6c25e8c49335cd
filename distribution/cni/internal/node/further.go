package node

import (
	"net/netip"
	"slices"
	"strings"

	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/podport"
)

const (
	furtherOption = "heddle-addresses="
	// The controller reads no more.
	mostFurther = 32
)

// withFurtherAddresses reports the node's other addresses in its ovn-cms-options. The controller then serves the node ports and
// host ports there for pods, whose addresses Linux would replace. After an error the former report stays.
func withFurtherAddresses(list string, o options) string {
	if o.secondary {
		return withElement(list, furtherOption, "")
	}
	all, err := linux.Addresses(nil)
	// The first is in the pod network, and the second has the addresses of services.
	for _, name := range []string{podport.NodeInterface, "kube-ipvs0"} {
		link, failed := linux.Link(name)
		var own []netip.Prefix
		if link != nil {
			own, failed = linux.Addresses(link)
		}
		err = first(err, failed)
		all = slices.DeleteFunc(all, func(address netip.Prefix) bool { return slices.Contains(own, address) })
	}
	if err != nil {
		return list
	}
	var texts []string
	for _, address := range all {
		if ip := address.Addr(); !ip.IsLoopback() && ip != o.tunnelAddress {
			texts = append(texts, ip.String())
		}
	}
	slices.Sort(texts)
	if texts = slices.Compact(texts); len(texts) == 0 {
		return withElement(list, furtherOption, "")
	}
	return withElement(list, furtherOption, furtherOption+strings.Join(texts[:min(len(texts), mostFurther)], ";"))
}

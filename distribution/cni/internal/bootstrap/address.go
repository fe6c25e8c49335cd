package bootstrap

import (
	"context"
	"log"
	"net/netip"

	"heddle.io/cni/internal/kube"
)

// address returns the node's present address.
func (c *Controller) address() string {
	if changed := c.changedAddress.Load(); changed != nil {
		return *changed
	}
	return c.Address
}

// followNode replaces the address when the Node no longer has it, until the watch ends. A container reads status.hostIP only at
// its start.
func (c *Controller) followNode(ctx context.Context) error {
	return kube.Watch(ctx, c.API, kube.Nodes, "metadata.name="+c.Node, func(node kube.Node) error {
		if next := successor(c.address(), node); next != c.address() {
			log.Printf("the Node's address has changed from %s to %s", c.address(), next)
			c.changedAddress.Store(&next)
		}
		return nil
	})
}

// successor prefers internal addresses, as the kubelet does, and keeps the IP version.
func successor(present string, node kube.Node) string {
	former, _ := netip.ParseAddr(present)
	next := ""
	for _, kind := range []string{"InternalIP", "ExternalIP"} {
		for _, one := range node.Status.Addresses {
			address, err := netip.ParseAddr(one.Address)
			if one.Type != kind || err != nil || address.Is4() != former.Is4() {
				continue
			} else if address == former {
				return present
			} else if next == "" {
				next = one.Address
			}
		}
	}
	if next == "" {
		return present
	}
	return next
}

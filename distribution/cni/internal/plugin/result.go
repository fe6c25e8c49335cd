package plugin

// result is the reply to ADD. Its elements are maps, so that the fields of earlier plugins in a chain pass unchanged.
type result struct {
	Version    string           `json:"cniVersion"`
	Interfaces []map[string]any `json:"interfaces,omitempty"`
	IPs        []map[string]any `json:"ips,omitempty"`
	Routes     []map[string]any `json:"routes,omitempty"`
	DNS        map[string]any   `json:"dns,omitempty"`
}

// newResult adds the veth pairs to the result of the earlier plugins, in the format of the request's version.
func newResult(r *request, pairs []*veth) result {
	var all result
	if r.Previous != nil {
		all = *r.Previous
	}
	all.Version = r.Version
	for _, pair := range pairs {
		all.add(r, pair)
	}
	return all
}

// add names no gateway for probes, because Multus takes the first interface with one for the pod's default.
func (all *result) add(r *request, pair *veth) {
	note := pair.note
	outer := map[string]any{"name": pair.outer, "mac": pair.nodeMAC.String()}
	inner := map[string]any{"name": pair.inner, "mac": note.mac.String(), "sandbox": r.getenv("CNI_NETNS")}
	if r.Version >= "1.1.0" {
		outer["mtu"], inner["mtu"] = pair.mtu, pair.mtu
	}
	all.Interfaces = append(all.Interfaces, outer, inner)
	for _, address := range note.Addresses {
		ip := map[string]any{"address": address, "interface": len(all.Interfaces) - 1}
		for _, gateway := range note.Gateways {
			if gateway.Is4() == address.Addr().Is4() && !pair.forProbes {
				ip["gateway"] = gateway
			}
		}
		if r.Version < "1.0.0" {
			ip["version"] = "6"
			if address.Addr().Is4() {
				ip["version"] = "4"
			}
		}
		all.IPs = append(all.IPs, ip)
	}
	all.Routes = append(all.Routes, pair.routes...)
}

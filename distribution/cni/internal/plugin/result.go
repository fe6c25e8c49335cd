package plugin

// result is the reply to ADD. Its elements are maps, so that the fields of earlier plugins in a chain pass unchanged.
type result struct {
	Version    string           `json:"cniVersion"`
	Interfaces []map[string]any `json:"interfaces,omitempty"`
	IPs        []map[string]any `json:"ips,omitempty"`
	Routes     []map[string]any `json:"routes,omitempty"`
	DNS        map[string]any   `json:"dns,omitempty"`
}

// newResult adds the veth pair to the result of the earlier plugins, in the format of the request's version.
func newResult(r *request, pair *veth, note podNote) result {
	var all result
	if r.Previous != nil {
		all = *r.Previous
	}
	all.Version = r.Version
	outer := map[string]any{"name": r.nodeInterface(), "mac": pair.nodeMAC.String()}
	inner := map[string]any{"name": r.containerInterface, "mac": note.mac.String(), "sandbox": r.getenv("CNI_NETNS")}
	if r.Version >= "1.1.0" {
		outer["mtu"], inner["mtu"] = pair.mtu, pair.mtu
	}
	all.Interfaces = append(all.Interfaces, outer, inner)
	for _, address := range note.Addresses {
		ip := map[string]any{"address": address, "interface": len(all.Interfaces) - 1}
		for _, gateway := range note.Gateways {
			if gateway.Is4() == address.Addr().Is4() {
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
	for _, gateway := range pair.defaultGateways {
		all.Routes = append(all.Routes, map[string]any{"dst": everywhere(gateway), "gw": gateway})
	}
	return all
}

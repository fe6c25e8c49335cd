package wireguard

import (
	"crypto/ecdh"
	"encoding/base64"
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

const keyBytes = 32

// Peer is another node. Without a key or an endpoint, the packets for it are dropped.
type Peer struct {
	Key       []byte
	Endpoint  netip.Addr   // its tunnel address, which the controller gives to only one node
	Addresses []netip.Addr // of its Node
}

// Destinations returns all addresses of the peer, each once.
func (p Peer) Destinations() []netip.Addr {
	all := append([]netip.Addr{p.Endpoint}, p.Addresses...)
	all = slices.DeleteFunc(all, func(a netip.Addr) bool { return !a.IsGlobalUnicast() || a.Zone() != "" || a.Is4In6() })
	slices.SortFunc(all, netip.Addr.Compare)
	return slices.Compact(all)
}

// configuration returns the input of wg(8). A node must not get the packets of another one by claiming its address.
func configuration(key *ecdh.PrivateKey, p Plan) string {
	claims := map[netip.Addr]int{}
	for _, peer := range p.Peers {
		for _, address := range peer.Destinations() {
			claims[address]++
		}
	}
	var text strings.Builder
	encode := base64.StdEncoding.EncodeToString
	fmt.Fprintf(&text, "[Interface]\nPrivateKey=%s\nListenPort=%d\n", encode(key.Bytes()), p.Port)
	for _, peer := range p.Peers {
		if len(peer.Key) != keyBytes || !slices.Contains(peer.Destinations(), peer.Endpoint) {
			continue
		}
		fmt.Fprintf(&text, "[Peer]\nPublicKey=%s\nEndpoint=%v\n", encode(peer.Key), netip.AddrPortFrom(peer.Endpoint, p.Port))
		for _, address := range peer.Destinations() {
			if address == peer.Endpoint || claims[address] == 1 {
				fmt.Fprintf(&text, "AllowedIPs=%v\n", address)
			}
		}
	}
	return text.String()
}

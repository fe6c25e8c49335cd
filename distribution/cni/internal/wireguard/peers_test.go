package wireguard

import (
	"bytes"
	"crypto/ecdh"
	"crypto/rand"
	"net/netip"
	"strings"
	"testing"
)

func TestANodeGetsNoAddressOfAnotherOne(t *testing.T) {
	peer := func(key []byte, endpoint string, addresses ...string) Peer {
		p := Peer{Key: key, Endpoint: netip.MustParseAddr(endpoint)}
		for _, address := range addresses {
			p.Addresses = append(p.Addresses, netip.MustParseAddr(address))
		}
		return p
	}
	key, _ := ecdh.X25519().GenerateKey(rand.Reader)
	_, found, _ := strings.Cut(configuration(key, Plan{Port: 7, Peers: []Peer{
		peer(make([]byte, 32), "192.0.2.1", "192.0.2.1", "2001:db8::1", "2001:db8::9"),
		peer(bytes.Repeat([]byte{1}, 32), "2001:db8::2", "192.0.2.1", "2001:db8::9", "192.0.2.3", "2001:db8::4%\n[Peer]"),
		peer(nil, "192.0.2.3"),
	}}), "ListenPort=7\n")
	if found != `[Peer]
PublicKey=AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=
Endpoint=192.0.2.1:7
AllowedIPs=192.0.2.1
AllowedIPs=2001:db8::1
[Peer]
PublicKey=AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=
Endpoint=[2001:db8::2]:7
AllowedIPs=2001:db8::2
` {
		t.Error(found)
	}
}

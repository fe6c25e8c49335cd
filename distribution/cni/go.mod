// The scripts build and check take the libraries from Debian's packages. These are the versions of Debian 12.
module heddle.io/cni

go 1.19

require (
	github.com/containernetworking/cni v1.1.2
	github.com/vishvananda/netlink v1.1.1-0.20210330154013-f5de75959ad5
	github.com/vishvananda/netns v0.0.0-20211101163701-50045581ed74
	golang.org/x/sys v0.3.0
)

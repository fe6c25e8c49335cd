// The script tools fills the folder vendor from Debian 13's packages, which must have these versions.
module heddle.io/cni

go 1.26

require (
	github.com/containernetworking/cni v1.1.2
	github.com/vishvananda/netlink v1.3.0
	github.com/vishvananda/netns v0.0.5
	golang.org/x/sys v0.22.0
)

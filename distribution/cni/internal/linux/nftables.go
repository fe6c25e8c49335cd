package linux

import (
	"encoding/binary"
	"slices"
	"syscall"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// WatchTableDeletions calls a function at the start, and when a table is deleted. It returns when it may have missed an event.
func WatchTableDeletions(notify func()) {
	socket, err := nl.Subscribe(unix.NETLINK_NETFILTER, unix.NFNLGRP_NFTABLES)
	notify()
	if err != nil {
		return
	}
	defer socket.Close()
	isDeletion := func(m syscall.NetlinkMessage) bool {
		return m.Header.Type == unix.NFNL_SUBSYS_NFTABLES<<8|unix.NFT_MSG_DELTABLE
	}
	for {
		messages, _, err := socket.Receive()
		if err != nil {
			return
		}
		if slices.ContainsFunc(messages, isDeletion) {
			notify()
		}
	}
}

// ChangeNftables sends a transaction with one message NFT_MSG_*, and returns the kernel's error number.
func ChangeNftables(kind int, family uint8, attributes ...*nl.RtAttr) error {
	message := func(kind, flags int, attributes ...*nl.RtAttr) []byte {
		request := nl.NewNetlinkRequest(kind, flags)
		request.AddData(&nl.Nfgenmsg{NfgenFamily: family, ResId: nl.Swap16(unix.NFNL_SUBSYS_NFTABLES)})
		for _, attribute := range attributes {
			request.AddData(attribute)
		}
		return request.Serialize()
	}
	socket, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_NETFILTER)
	if err != nil {
		return err
	}
	defer unix.Close(socket)
	change := message(unix.NFNL_SUBSYS_NFTABLES<<8|kind, unix.NLM_F_ACK|unix.NLM_F_CREATE, attributes...)
	batch := slices.Concat(message(unix.NFNL_MSG_BATCH_BEGIN, 0), change, message(unix.NFNL_MSG_BATCH_END, 0))
	if _, err := unix.Write(socket, batch); err != nil {
		return err
	}
	reply := make([]byte, unix.SizeofNlMsghdr+unix.SizeofNlMsgerr)
	if _, err := unix.Read(socket, reply); err != nil {
		return err
	}
	if code := int32(binary.NativeEndian.Uint32(reply[unix.SizeofNlMsghdr:])); code != 0 {
		return unix.Errno(-code)
	}
	return nil
}

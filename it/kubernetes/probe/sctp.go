package main

// Go has no SCTP, but takes a socket of the one-to-one style for one of TCP. Each socket is bound to one address, because
// it would otherwise offer all addresses to its peer, past any translation.

import (
	"cmp"
	"net"
	"net/netip"
	"os"
	"syscall"
	"time"
)

func listenSCTP(local netip.AddrPort) (net.Listener, error) {
	socket, file, err := bindSCTP(local)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if err := syscall.Listen(socket, syscall.SOMAXCONN); err != nil {
		return nil, err
	}
	return net.FileListener(file)
}

func dialSCTP(dialer net.Dialer, address string, sourcePort uint16) (net.Conn, error) {
	route, err := dialer.Dial("udp", address) // This chooses the source address, and sends nothing.
	if err != nil {
		return nil, err
	}
	route.Close()
	socket, file, err := bindSCTP(netip.AddrPortFrom(route.LocalAddr().(*net.UDPAddr).AddrPort().Addr(), sourcePort))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	_, remote := socketAddress(route.RemoteAddr().(*net.UDPAddr).AddrPort())
	if err = syscall.Connect(socket, remote); err == syscall.EINPROGRESS {
		err = awaitAssociation(file, dialer.Deadline)
	}
	if err != nil {
		return nil, err
	}
	return net.FileConn(file)
}

func awaitAssociation(file *os.File, deadline time.Time) (failure error) {
	_ = file.SetDeadline(deadline)
	late := must(file.SyscallConn()).Write(func(socket uintptr) bool {
		if code, _ := syscall.GetsockoptInt(int(socket), syscall.SOL_SOCKET, syscall.SO_ERROR); code != 0 {
			failure = syscall.Errno(code)
		}
		_, unconnected := syscall.Getpeername(int(socket))
		return failure != nil || unconnected == nil
	})
	return cmp.Or(failure, late)
}

func bindSCTP(local netip.AddrPort) (int, *os.File, error) {
	family, address := socketAddress(local)
	socket, err := syscall.Socket(family, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK, syscall.IPPROTO_SCTP)
	if err != nil {
		return 0, nil, err
	}
	if err := syscall.Bind(socket, address); err != nil {
		syscall.Close(socket)
		return 0, nil, err
	}
	return socket, os.NewFile(uintptr(socket), "sctp"), nil
}

func socketAddress(a netip.AddrPort) (int, syscall.Sockaddr) {
	if a.Addr().Unmap().Is4() {
		return syscall.AF_INET, &syscall.SockaddrInet4{Addr: a.Addr().As4(), Port: int(a.Port())}
	}
	return syscall.AF_INET6, &syscall.SockaddrInet6{Addr: a.Addr().As16(), Port: int(a.Port())}
}

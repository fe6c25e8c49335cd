# it/packaging/rpm defines heddle_version, and heddle_files: a folder with the files in "root" and their names in "list".
Name: heddle
Version: %{heddle_version}
Release: 1
Summary: SDN controller for Open vSwitch
# Heddle's own licence, and those of the bundled works that NOTICE lists.
License: Apache-2.0 AND BSD-2-Clause AND BSD-3-Clause AND (CDDL-1.1 OR GPL-2.0-only WITH Classpath-exception-2.0) AND EPL-1.0 AND ISC AND MIT AND OpenSSL AND Zlib
BuildArch: noarch
AutoReqProv: no
Requires: java-25-headless
Requires: openssh-clients
Requires(post): systemd
Suggests: openvswitch

# The jars must keep the hashes that the bill of materials lists. They are compressed already.
%global __os_install_post %{nil}
%global _binary_payload w1.gzdio

%description
Heddle does the job of OVN: it connects virtual machines and containers on
many hosts by logical switches and routers. This package contains the
controller, the command line heddlectl, and the console. NOTICE lists its
libraries and their licences.

%install
cp -a '%{heddle_files}/root/.' '%{buildroot}'

%post
systemd-sysusers heddle.conf
/usr/share/heddle/lib/heddlectl/archive >/dev/null 2>&1 || :
systemctl daemon-reload >/dev/null 2>&1 || :

# This runs after the installation, and after each update of Java.
%transfiletriggerin -- /usr/lib/jvm
cat >/dev/null
/usr/share/heddle/bin/heddle cache >/dev/null 2>&1 || :

%preun
if [ "$1" = 0 ]; then
  systemctl disable --now heddle.service >/dev/null 2>&1 || :
  rm -f /var/cache/heddle/heddlectl.jsa /var/cache/heddle/release
  rm -rf /var/cache/heddle/classes-* /var/cache/heddle/training
fi

%postun
if [ "$1" != 0 ]; then
  /usr/share/heddle/bin/heddle cache >/dev/null 2>&1 || :
  systemctl try-restart heddle.service >/dev/null 2>&1 || :
fi

%files -f %{heddle_files}/list

# it/packaging/rpm defines heddle_version, and heddle_files: a folder with the files in "root" and their names in "list".
Name: heddle-host
Version: %{heddle_version}
Release: 1
Summary: Host scripts for Heddle, an SDN controller for Open vSwitch
License: Apache-2.0
BuildArch: noarch
AutoReqProv: no
Requires: /usr/bin/curl, coreutils, findutils, gawk, grep, openssl, sed, util-linux
Recommends: openvswitch

%global __os_install_post %{nil}

%description
The command heddle-join connects a host to a Heddle cluster. Its units renew
the host's certificate, and keep the flows through restarts of Open vSwitch.
The units start when the host joins. The package needs no Java.

%install
cp -a '%{heddle_files}/root/.' '%{buildroot}'

%posttrans
/usr/share/heddle-host/package-hook installed

%preun
if [ "$1" = 0 ]; then
  /usr/share/heddle-host/package-hook removed
fi

%files -f %{heddle_files}/list

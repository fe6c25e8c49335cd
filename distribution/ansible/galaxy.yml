namespace: heddle
name: cluster
version: 0.6.0-dev
readme: README.md
authors: [The Heddle authors]
description: Installs and upgrades Heddle, joins hosts, and declares networks
license: [Apache-2.0]
tags: [networking]
# The project has no public address.
repository: ""

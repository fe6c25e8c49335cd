# yaml-language-server: $schema=../../file.schema.json
# The platform team provides the way out. The hosts map the provider network "phys" to a bridge.
owner: platform
prune: true
resources:
- uplink:
    name: public
    physical: phys
    next_hops: [198.51.100.254/24]
    pool: [198.51.100.10-198.51.100.99]
    shared_with: [data]

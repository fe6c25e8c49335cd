for n in 1 2; do
  ovn-nbctl create BFD logical_port=edge-$n dst_ip=100.64.$n.1 min_rx=300 min_tx=300 detect_mult=50
done

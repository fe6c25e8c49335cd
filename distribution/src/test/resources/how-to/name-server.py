"""A DNS server for IPv4 addresses. Usage: name-server.py ADDRESS NAME=ADDRESS..."""

import socket
import struct
import sys

RECORDS = dict(argument.split("=") for argument in sys.argv[2:])
TYPE_A = b"\0\1"

server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind((sys.argv[1], 53))
while True:
    query, client = server.recvfrom(1500)
    labels, at = [], 12
    while query[at]:
        labels.append(query[at + 1 : at + 1 + query[at]].decode())
        at += 1 + query[at]
    address = RECORDS.get(".".join(labels)) if query[at + 1 : at + 3] == TYPE_A else None
    answer = struct.pack("!HHHIH", 0xC00C, 1, 1, 60, 4) + socket.inet_aton(address) if address else b""
    header = query[:2] + struct.pack("!5H", 0x8180, 1, 1 if address else 0, 0, 0)
    server.sendto(header + query[12 : at + 5] + answer, client)

"""A program: `queries.py SERVER` asks for db.test 50 times a second until its input ends, and repeats no query."""

import select
import socket
import sys
import time

with socket.socket(type=socket.SOCK_DGRAM) as client:
    client.connect((sys.argv[1], 53))
    unanswered, sent = {}, 0

    def receive(patience):
        while unanswered and select.select([client], [], [], patience)[0]:
            unanswered.pop(client.recv(512)[:2], None)

    while not select.select([sys.stdin], [], [], 0.02)[0]:
        number, sent = (sent % 65536).to_bytes(2), sent + 1
        unanswered[number] = time.strftime("%X")
        client.send(number + b"\1\0\0\1\0\0\0\0\0\0\2db\4test\0\0\1\0\1")
        receive(0)
    receive(10)
    print(f"{len(unanswered)} of {sent} lost", *sorted(set(unanswered.values())))

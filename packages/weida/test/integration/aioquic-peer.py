"""A QUIC peer that shares no code with ours, and knows nothing of weida.

    python aioquic-peer.py client|server PORT CERTIFICATE KEY

It prints a line for each thing that it sees, and obeys these lines of its standard input:

    write STREAM HEX | end STREAM HEX | stop STREAM CODE | reset STREAM CODE | close CODE
"""
import asyncio
import hashlib
import ssl
import sys

from aioquic.asyncio import QuicConnectionProtocol, connect, serve
from aioquic.quic import events
from aioquic.quic.configuration import QuicConfiguration
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

peers = []


def say(*words):
    print(*words, flush=True)


class Peer(QuicConnectionProtocol):
    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.received = {}
        peers.append(self)

    def fingerprint(self):
        certificate = self._quic.tls._peer_certificate
        if certificate is None:
            return "none"
        key = certificate.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
        return "sha256:" + hashlib.sha256(key).hexdigest()

    def quic_event_received(self, event):
        if isinstance(event, events.HandshakeCompleted):
            say("connected", event.alpn_protocol, self.fingerprint())
        elif isinstance(event, events.StreamDataReceived):
            if event.stream_id not in self.received:
                say("began", event.stream_id)
            self.received.setdefault(event.stream_id, bytearray()).extend(event.data)
            if event.end_stream:
                say("ended", event.stream_id, self.received[event.stream_id].hex())
        elif isinstance(event, events.StopSendingReceived):
            say("stopped", event.stream_id, event.error_code)
        elif isinstance(event, events.StreamReset):
            say("reset", event.stream_id, event.error_code)
        elif isinstance(event, events.ConnectionTerminated):
            say("closed", event.error_code)

    def obey(self, command, number, argument=""):
        if command in ("write", "end"):
            self._quic.send_stream_data(int(number), bytes.fromhex(argument), command == "end")
        elif command == "stop":
            self._quic.stop_stream(int(number), int(argument))
        elif command == "reset":
            self._quic.reset_stream(int(number), int(argument))
        else:
            self._quic.close(int(number))
        self.transmit()


async def obey_input():
    while line := await asyncio.to_thread(sys.stdin.readline):
        peers[-1].obey(*line.split())


async def main(role, port, certificate, key):
    configuration = QuicConfiguration(
        alpn_protocols=["weida/0"], is_client=role == "client", verify_mode=ssl.CERT_NONE
    )
    configuration.load_cert_chain(certificate, key)
    options = {"configuration": configuration, "create_protocol": Peer}
    if role == "server":
        await serve("127.0.0.1", int(port), retry=True, **options)
        say("listening")
        await obey_input()
    else:
        async with connect("127.0.0.1", int(port), **options):
            await obey_input()


asyncio.run(main(*sys.argv[1:]))

"""A program for a router in the lab: UPnP with two limits that miniupnpd cannot be given. It forwards nothing.

It demands the same port on both sides (error 724), and refuses leases (725) while the file `only-permanent` exists.
Each open port is a file in the current folder. The arguments are its inside and outside address.
It ends with its input.
"""

import re
import socket
import sys
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import TCPServer
from threading import Thread

URN = "urn:schemas-upnp-org"


def format_xml(**fields: object) -> str:
    return "".join(f"<{name}>{value}</{name}>" for name, value in fields.items())


def answer_action(action: str, request: str) -> str:
    fields = dict(re.findall(r"<New(\w+)>([^<]*)<", request))
    if "ExternalPort" not in fields:
        return format_xml(NewConnectionStatus="Connected", NewUptime=1, NewExternalIPAddress=sys.argv[2])
    entry = Path(str(int(fields["ExternalPort"])))
    if action == "GetSpecificPortMappingEntry":
        return entry.read_text() if entry.exists() else format_xml(errorCode=714)
    if action == "DeletePortMapping":
        entry.unlink()
    elif fields["ExternalPort"] != fields["InternalPort"]:
        return format_xml(errorCode=724)
    elif fields["LeaseDuration"] != "0" and Path("only-permanent").exists():
        return format_xml(errorCode=725)
    else:
        entry.write_text(format_xml(**{f"New{name}": value for name, value in fields.items()}))
    return ""


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        names = ("WANCommonInterfaceConfig", "WANIPConnection")
        services = (format_xml(serviceType=f"{URN}:service:{name}:1", controlURL="/control") for name in names)
        self.send_xml("".join(format_xml(service=service) for service in services))

    def do_POST(self) -> None:
        request = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.send_xml(answer_action(self.headers["SOAPAction"].strip('"').partition("#")[2], request))

    def send_xml(self, text: str) -> None:
        body = format_xml(root=text).encode()
        self.send_response(500 if "errorCode" in text else 200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def answer_searches(listener: socket.socket, ip: str) -> None:
    answer = f"HTTP/1.1 200 OK\r\nST: {URN}:device:InternetGatewayDevice:1\r\nLOCATION: http://{ip}:5000/\r\n\r\n"
    while True:
        listener.sendto(answer.encode(), listener.recvfrom(2048)[1])


def main(ip: str) -> None:
    Thread(target=TCPServer((ip, 5000), Handler).serve_forever, daemon=True).start()
    listener, group = socket.socket(type=socket.SOCK_DGRAM), "239.255.255.250"
    listener.bind((group, 1900))
    listener.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton(group) + socket.inet_aton(ip))
    Thread(target=answer_searches, args=(listener, ip), daemon=True).start()
    print("ready", flush=True)  # noqa: T201  # the test reads it
    sys.stdin.read()


if __name__ == "__main__":
    main(sys.argv[1])

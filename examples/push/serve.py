"""Runs a function on this machine, in place of a serverless platform: serve.py MODULE PORT"""

import importlib
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

handler = importlib.import_module(sys.argv[1]).handler


class Gateway(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        headers = {name.lower(): value for name, value in self.headers.items()}
        response = handler({"rawPath": self.path, "headers": headers, "body": body}, None)
        self.send_response(response["statusCode"])
        self.end_headers()
        self.wfile.write(response["body"].encode())


server = ThreadingHTTPServer(("127.0.0.1", int(sys.argv[2])), Gateway)
print("listening on port", server.server_port, flush=True)
server.serve_forever()

"""libpq_token.py LIBPQ CONNECTION TOKEN QUERY logs in through the token hook of libpq 18, and prints a value or the error."""

import ctypes
import sys
from ctypes import c_char_p, c_int, c_void_p

libpq = ctypes.CDLL(sys.argv[1])
address, token, query = (argument.encode() for argument in sys.argv[2:])


class BearerRequest(ctypes.Structure):
    _fields_ = tuple((name, c_char_p) for name in ("configuration", "scope", "poll", "cleanup", "token", "user"))


@ctypes.CFUNCTYPE(c_int, c_int, c_void_p, ctypes.POINTER(BearerRequest))
def supply_token(_kind, _connection, request):
    request.contents.token = token if request.contents.scope == b"sql" else None
    return 1


libpq.PQconnectdb.restype = libpq.PQexec.restype = c_void_p
libpq.PQerrorMessage.restype = libpq.PQgetvalue.restype = c_char_p
libpq.PQsetAuthDataHook(supply_token)
connection = c_void_p(libpq.PQconnectdb(address))
answer = libpq.PQstatus(connection) == 0 and libpq.PQgetvalue(c_void_p(libpq.PQexec(connection, query)), 0, 0)
print((answer or libpq.PQerrorMessage(connection)).decode(), end="")

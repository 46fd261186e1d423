/// @file Defines what encryption at rest only declares. It needs OpenSSL's libcrypto.
///
/// A typed program without CMake compiles this file once, beside phantomdb.ipp. sql.ipp already includes it.
#ifndef PHANTOMDB_CRYPTO_IPP  // A compiler may be given this file as its main one.
#define PHANTOMDB_CRYPTO_IPP

#include <phantomdb/crypto/cipher.ipp>
#include <phantomdb/crypto/master_keys.ipp>
#include <phantomdb/crypto/stored_ring.ipp>

#endif

// Package canonical provides the building blocks of the tamper-evident logs: a deterministic binary encoding, hash
// chains, and salted commitments that stand in for personal data. Packages journal and configlog build their formats on
// it, and audits use it to verify hash chains. It does not interpret what it encodes.
//
// One encoded journal entry or configuration record is called a frame. A [Writer] encodes a frame, and a [Reader]
// decodes it.
//
// # Canonical form, version 1
//
//	frame   = version field*
//	version = 0x01
//	field   = tag length payload
//	tag     = uvarint, at least 1; fields are in ascending order of tag,
//	          and a list repeats its tag for each element
//	length  = uvarint, of payload in bytes
//	payload = uvarint | zigzag varint | UTF-8 text | 32 bytes | 0x01 (true)
//	        | field* (a group)
//
// Varints are minimal, in little-endian groups of seven bits as in protocol buffers. A time is the zigzag varint of its
// microseconds since 1970 UTC. A field with its default value (0, "", false, the zero time, 32 zero bytes, an empty
// group that is not a list element) is omitted, so adding a field leaves the bytes of all earlier frames unchanged. Any
// content has exactly one encoding, and Reader rejects all others.
//
//	w := canonical.NewWriter(nil)
//	w.Text(1, "moved")
//	w.Int(2, 7)
//	hash := canonical.Hash(w.Bytes())
//
// The API of this package may change in any release, even after version 1.
package canonical

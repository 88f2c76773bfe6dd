package canonical

import "crypto/sha256"

// commitDomain is hashed at the start of each commitment, to keep commitments distinct from other uses of SHA-256.
const commitDomain = "motcua-commitment-1\n"

// Commit returns a cryptographic commitment (a salted hash) to a named value. A journal stores the commitment instead
// of personal data, so that the data can be erased without breaking the hash chain. Anyone who has the salt and the
// value can verify the commitment; without them it reveals nothing.
//
// The salt must be random, and must not be used for any other value.
func Commit(salt [32]byte, name string, value []byte) [32]byte {
	return digest(commitDomain, salt, name, value)
}

// digestDomain is prefixed to a command before it is hashed, to keep command digests distinct from the salted hashes of
// private values.
const digestDomain = "motcua-command-1\n"

// Digest returns a salted hash of a command's content. When a command id is used a second time, comparing the digests
// shows whether the command is a retry or a different command.
func Digest(salt [32]byte, content []byte) [32]byte {
	return digest(digestDomain, salt, "", content)
}

func digest(domain string, salt [32]byte, name string, value []byte) (sum [32]byte) {
	// Prefix the name with its length, so that the boundary between the name and the value is unambiguous.
	nameField := Writer{b: make([]byte, 0, 64)}
	nameField.Item(1, name)

	h := sha256.New()
	h.Write([]byte(domain))
	h.Write(salt[:])
	h.Write(nameField.b)
	h.Write(value)
	h.Sum(sum[:0])
	return sum
}

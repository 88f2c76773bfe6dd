package canonical

import "crypto/sha256"

// commitDomain separates commitments from every other use of SHA-256.
const commitDomain = "motcua-commitment-1\n"

// Commit returns the commitment that a journal holds instead of a private value: the
// SHA-256 of a domain, the salt, the name and the value. The salt must be random and
// used for this value only. With salt and value the commitment can be checked; without
// them it reveals nothing.
func Commit(salt [32]byte, name string, value []byte) [32]byte {
	return digest(commitDomain, salt, name, value)
}

// digestDomain separates digests of commands from commitments.
const digestDomain = "motcua-command-1\n"

// Digest returns the salted digest of a command's content. It tells a retry from a
// different command with the same id.
func Digest(salt [32]byte, content []byte) [32]byte {
	return digest(digestDomain, salt, "", content)
}

func digest(domain string, salt [32]byte, name string, value []byte) (sum [32]byte) {
	// The name is encoded with its length, so that no bytes can move between the name and the value.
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

// Package checkpoint signs, parses and verifies checkpoints, which make tampering with a district's history detectable.
// It is used by package audit and by witnesses, the independent parties who save checkpoints. A program that embeds the
// engine needs it only to produce or check checkpoints.
//
// A checkpoint is a signed hash of one district's log of journal entries and of its configuration log. Once a witness
// has saved a checkpoint, the database's operator cannot change the history that it covers without an audit noticing.
//
// The operator holds the signing key, so the signature alone does not prevent tampering. The signature prevents a
// district from disowning a checkpoint, and a witness from forging one. For the format, see
// cmd/motcua/docs/reference/proofs.md.
//
//	next, err := checkpoint.Parse(text)
//	err = next.Extends(last, &proof) // nil if nothing that last covers has changed
//
// The API of this package may change in any release.
package checkpoint

import (
	"bytes"
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/i18n"
)

// Body is the content of a checkpoint, without the signature. It gives the size and hash of a district's journal
// entries, and of its configuration log, at one moment.
type Body struct {
	District string
	// Log is the size and root hash of the Merkle tree over the district's journal entries. ConfigLog is the same for
	// the records of its configuration log.
	Log, ConfigLog tlog.Tree
	// Epoch identifies the latest database restore or other break in the district's history. It is "" if there has been
	// none.
	Epoch string
}

// Signed is a checkpoint whose signature has been verified against the public key in the checkpoint itself.
type Signed struct {
	Body
	// Key is the public key, in the verifier key format of package note. Anybody can sign with a key of their own, so
	// trust Key only if it equals the key of the first checkpoint that was received from the district.
	Key string
	// Text is the complete signed text, as it is sent and saved.
	Text string
}

// Kept is a checkpoint that a witness has saved. A witness is an independent party who collects checkpoints to detect
// tampering.
type Kept struct {
	Signed
	// Received is when the checkpoint arrived, by the witness's clock.
	Received time.Time
	// Contradicts reports whether the witness found that this checkpoint contradicts an earlier checkpoint, and no
	// database restore explains the contradiction.
	Contradicts bool
}

// Archive gives access to the checkpoints that a witness has saved. A witness is an independent party who collects
// checkpoints to detect tampering.
type Archive interface {
	// Districts returns the sorted IDs of the districts that have at least one saved checkpoint.
	Districts() ([]string, error)
	// Checkpoints returns a district's checkpoints in the order in which they were received. The result is empty if
	// there are none.
	Checkpoints(district string) ([]Kept, error)
}

// Until returns a view of the archive without the checkpoints that were received after the given time. Use it when
// auditing a copy of a database, and pass the time at which the copy was requested. Later checkpoints cover entries
// that the copy may not have.
func Until(a Archive, at time.Time) Archive { return archiveUntil{a, at} }

// archiveUntil is the Archive returned by [Until].
type archiveUntil struct {
	all   Archive
	until time.Time
}

func (a archiveUntil) Checkpoints(district string) ([]Kept, error) {
	all, err := a.all.Checkpoints(district)
	isTooLate := func(kept Kept) bool { return kept.Received.After(a.until) }
	return slices.DeleteFunc(slices.Clone(all), isTooLate), err
}

func (a archiveUntil) Districts() (districts []string, err error) {
	all, listErr := a.all.Districts()
	for _, district := range all {
		checkpoints, err := a.Checkpoints(district)
		if err != nil {
			return nil, err
		}
		if len(checkpoints) > 0 {
			districts = append(districts, district)
		}
	}
	return districts, listErr
}

const (
	originPrefix = "motcua/"
	noEpoch      = "-"
	// maxSize is the largest accepted tree size. It is far below the size at which arithmetic in package tlog
	// overflows.
	maxSize = 1 << 48
)

// body formats c as the text to be signed, which includes the given public key.
func (c Body) body(key string) string {
	return fmt.Sprintf("%s%s\n%d\n%s\nregister %d %s %s\nkey %s\n",
		originPrefix, c.District, c.Log.N, c.Log.Hash, c.ConfigLog.N, c.ConfigLog.Hash, cmp.Or(c.Epoch, noEpoch), key)
}

// Sign signs c with a key that is derived from the district's secret. It is deterministic: the same body and secret
// always give the same signed text.
func (c Body) Sign(secret []byte) (Signed, error) {
	// Give GenerateKey a seed derived from the secret instead of random bytes, so that the key does not have to be
	// stored.
	seed := hmac.New(sha256.New, secret)
	seed.Write([]byte("motcua-seal-key-1\n"))
	private, public, err := note.GenerateKey(bytes.NewReader(seed.Sum(nil)), originPrefix+c.District)
	if err != nil {
		return Signed{}, err
	}

	signer, err := note.NewSigner(private)
	if err != nil {
		return Signed{}, err
	}
	text, err := note.Sign(&note.Note{Text: c.body(public)}, signer)
	if err != nil {
		return Signed{}, err
	}
	return Parse(string(text))
}

// form matches the complete text of one checkpoint. It accepts only district IDs that are safe to use as folder names.
var form = regexp.MustCompile(`^` + originPrefix + `([\w][\w-]*)\n(\d+)\n(\S+)\nregister (\d+) (\S+) (\S+)\nkey (\S+)\n\n— \S+ \S+\n$`)

var (
	errForm      = i18n.NewError("the text is not a motcua checkpoint, or was not copied completely; the file must be UTF-8 text that contains only checkpoints")
	errSignature = i18n.NewError("the signature does not match the checkpoint's text; if its lines were wrapped in transit, ask for the checkpoint as an attachment")
)

// Parse parses the text of exactly one checkpoint, and verifies its signature against the public key in the text. The
// caller must check that the key is the district's; see [Signed.Key]. Any error is an [i18n.Error].
func Parse(text string) (Signed, error) {
	parts := form.FindStringSubmatch(text)
	if parts == nil {
		return Signed{}, errForm
	}
	body := Body{
		District:  parts[1],
		Log:       parseTree(parts[2], parts[3]),
		ConfigLog: parseTree(parts[4], parts[5]),
	}
	if epoch := parts[6]; epoch != noEpoch {
		body.Epoch = epoch
	}
	key := parts[7]

	// Format the body again and compare, to reject values that are malformed or not in canonical form.
	if !strings.HasPrefix(text, body.body(key)) {
		return Signed{}, errForm
	}

	verifier, err := note.NewVerifier(key)
	if err != nil {
		return Signed{}, errForm
	}
	// A signing key is always named after its district, so reject a key with any other name.
	if verifier.Name() != originPrefix+body.District {
		return Signed{}, errForm
	}
	signed, err := note.Open([]byte(text), note.VerifierList(verifier))
	if err != nil {
		return Signed{}, errSignature
	}

	// note.Open ignores the unused bits in the last base64 digit of a signature. Require them to be zero, because
	// otherwise somebody without the key could change that digit and still have a valid checkpoint.
	if _, err := base64.StdEncoding.Strict().DecodeString(signed.Sigs[0].Base64); err != nil {
		return Signed{}, errForm
	}
	return Signed{Body: body, Key: key, Text: text}, nil
}

// parseTree parses a Merkle tree's decimal size and base64 root hash. It ignores errors, because [Parse] detects
// invalid input by formatting the result and comparing it with the original text.
func parseTree(size, root string) (t tlog.Tree) {
	t.N, _ = strconv.ParseInt(size, 10, 64)
	t.N = min(t.N, maxSize)
	t.Hash, _ = tlog.ParseHash(root)
	return t
}

// ParseAll parses and verifies one or more consecutive checkpoints, as [Parse] does. It ignores empty lines and spaces
// around lines, because the text may have been pasted by hand. Any error is an [i18n.Error].
func ParseAll(text string) (all []Signed, err error) {
	text = strings.TrimPrefix(text, "\ufeff") // the byte order mark that some editors add

	var body strings.Builder
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		if isSignature := strings.HasPrefix(line, "— "); !isSignature {
			body.WriteString(line + "\n")
			continue
		}

		// The signature line ends a checkpoint. Put back the empty line that the format requires before it.
		parsed, err := Parse(body.String() + "\n" + line + "\n")
		if err != nil {
			return nil, err
		}
		all = append(all, parsed)
		body.Reset()
	}

	hasUnsignedRest := body.Len() > 0
	if len(all) == 0 || hasUnsignedRest {
		return nil, errForm
	}
	return all, nil
}

// Hashes is a Merkle tree proof in its wire format, a list of base64 hashes.
type Hashes []string

// Encode converts a Merkle tree proof to its wire format. The result is never nil.
func Encode(proof []tlog.Hash) Hashes {
	texts := make(Hashes, len(proof))
	for i, h := range proof {
		texts[i] = h.String()
	}
	return texts
}

// decode parses the base64 hashes of a proof. An invalid or non-canonical hash becomes the zero hash, so that verifying
// the proof fails.
func (texts Hashes) decode() []tlog.Hash {
	proof := make([]tlog.Hash, len(texts))
	for i, text := range texts {
		if h, _ := tlog.ParseHash(text); h.String() == text {
			proof[i] = h
		}
	}
	return proof
}

// Includes treats the hashes as a Merkle inclusion proof, and reports whether they prove that the tree contains leaf at
// the given position. Positions start at 1.
func (texts Hashes) Includes(t tlog.Tree, position int64, leaf tlog.Hash) bool {
	return position > 0 && tlog.CheckRecord(texts.decode(), t.N, t.Hash, position-1, leaf) == nil
}

// Consistency holds the RFC 6962 consistency proofs which show that a district's two logs were only appended to between
// two checkpoints. A log's proof is empty if the log was empty at the earlier checkpoint, or has not grown since.
type Consistency struct{ Log, ConfigLog Hashes }

// Extends checks that a district's logs have only been appended to since an earlier checkpoint. s is the new
// checkpoint, and last is the earlier one. Both must be signed with the same key. Extends returns nil on success, and
// otherwise an [i18n.Error] that says which check failed.
//
// If proof is nil, Extends cannot verify a log that has grown, and accepts that log unchecked.
func (s Signed) Extends(last Signed, proof *Consistency) error {
	if s.Key != last.Key {
		return i18n.NewError("the checkpoint is signed with a different key from the earlier checkpoint")
	}

	proofs := cmp.Or(proof, &Consistency{})
	trees := []struct {
		name          i18n.Text
		before, after tlog.Tree
		proof         Hashes
	}{
		{i18n.T("the district log"), last.Log, s.Log, proofs.Log},
		{i18n.T("the configuration log"), last.ConfigLog, s.ConfigLog, proofs.ConfigLog},
	}

	for _, tree := range trees {
		before := tree.before
		after := tree.after
		if after.N < before.N {
			return i18n.NewError("%v has shrunk from %d to %d entries", tree.name, before.N, after.N)
		}

		// Any tree extends an empty tree. Without a proof, growth cannot be distinguished from a rewrite, so skip that
		// case too. A tree that has not grown needs no proof: its root must be unchanged.
		lacksProof := after.N > before.N && proof == nil
		if before.N == 0 || lacksProof {
			continue
		}
		if err := tlog.CheckTree(tree.proof.decode(), after.N, after.Hash, before.N, before.Hash); err != nil {
			return i18n.NewError("%v was changed within its first %d entries", tree.name, before.N)
		}
	}
	return nil
}

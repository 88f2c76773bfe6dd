package checkpoint_test

import (
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/domain/checkpoint"
)

func sample(t testing.TB) checkpoint.Signed {
	s, err := checkpoint.Body{
		District: "xa-a", Log: tlog.Tree{N: 412, Hash: tlog.RecordHash([]byte("log"))}, ConfigLog: tlog.Tree{N: 9, Hash: tlog.RecordHash([]byte("register"))},
	}.Sign([]byte("secret"))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Witnesses keep checkpoints for years, so neither the format nor the derivation of the key may change.
func TestCheckpointFormatAndKeyDerivationAreStable(t *testing.T) {
	const want = `motcua/xa-a
412
e9i+Q91fn9b2qLH2U1H/BZy0dqYt42bahgxP4LuZqm8=
register 9 FDIT4mBDzZvpa5i4ryQpBA/5wRMER1F210TX3MV3cwA= -
key motcua/xa-a+c87b5ed8+AXhUHjVTnfRcdxVlNUsOjWUd2tbUP2eJoPybo39mGa7x

— motcua/xa-a yHte2Ohghm7kfddzOgd8GUivVylrK6iyJvduOU1O6ME6y4l7U7nghW6Wt8DRNBafpQH5ylGpTfqcNVOQwIK5All9LAU=
`
	s := sample(t)
	if s.Text != want {
		t.Errorf("got\n%s", s.Text)
	}
	verifier, err := note.NewVerifier(s.Key)
	if err == nil {
		_, err = note.Open([]byte(s.Text), note.VerifierList(verifier))
	}
	if err != nil {
		t.Error(err)
	}
}

func TestChangingAnyByteInvalidatesCheckpoint(t *testing.T) {
	text := sample(t).Text
	for i := range len(text) {
		for _, altered := range []string{text[:i] + string([]byte{text[i] ^ 1}) + text[i+1:], text[:i] + text[i+1:], text[:i] + "0" + text[i:]} {
			if _, err := checkpoint.Parse(altered); err == nil {
				t.Errorf("accepted:\n%s", altered)
			}
		}
	}
}

func TestParseAllToleratesBOMAndExtraWhitespaceButRejectsStrayText(t *testing.T) {
	s := sample(t)
	all, err := checkpoint.ParseAll("\ufeff\n" + strings.ReplaceAll(s.Text+s.Text, "\n", " \r\n\r\n  "))
	if err != nil || !slices.Equal(all, []checkpoint.Signed{s, s}) {
		t.Errorf("ParseAll = %v, %v; want the sample twice", all, err)
	}
	for _, text := range []string{"", s.Text + "motcua/xa-b\n", "hello\n" + s.Text} {
		if _, err := checkpoint.ParseAll(text); err == nil {
			t.Errorf("accepted %q", text)
		}
	}
}

// No text makes the parser panic, and whatever it accepts is a checkpoint that was signed.
func FuzzParse(f *testing.F) {
	s := sample(f)
	f.Add(s.Text)
	f.Add(s.Text + "\r\n" + s.Text)
	f.Add(strings.Replace(s.Text, "412", "99999999999999999999", 1))
	f.Fuzz(func(t *testing.T, text string) {
		all, _ := checkpoint.ParseAll(text)
		if one, err := checkpoint.Parse(text); err == nil {
			all = append(all, one)
		}
		for _, got := range all {
			if got.Body != s.Body || got.Key != s.Key {
				t.Errorf("parsed seal = %+v, want the checkpoint and key of %+v", got, s)
			}
		}
	})
}

// A billion entries are plausible, but checking a proof for a tree near the largest int64 would overflow.
func TestCheckpointCannotClaimSoManyEntriesThatProofsOverflow(t *testing.T) {
	for size, isValid := range map[int64]bool{1e9: true, 1<<63 - 1: false} {
		body := checkpoint.Body{District: "ward", Log: tlog.Tree{N: size}}
		if _, err := body.Sign([]byte("secret")); (err == nil) != isValid {
			t.Errorf("Sign() of %d entries gives the error %v, want valid: %v", size, err, isValid)
		}
	}
}

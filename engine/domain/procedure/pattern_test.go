package procedure

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"os/exec"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func TestPatternAllowsOnlySyntaxSharedWithJavaScript(t *testing.T) {
	for _, pattern := range []string{
		`[0-9]{10}(-[0-9]{3})?`, `[^\s@]+@.+`, `[A-Za-z0-9-_]+`, `[\p{L} .'-]+?`, `^(?:a|\x41\/\.)\b$`, `[-+]\d{2,}`,
	} {
		if compiled, faulty := compilePattern(pattern); compiled == nil {
			t.Errorf("%s is refused at %s", pattern, faulty)
		}
	}

	for _, pattern := range []string{
		`(?i)a`, `(?P<n>a)`, `\pL`, `\p{Han}`, `\Aa\z`, `\Q.\E`, `\x{41}`, `a\-b`, `a{`, `a]`, `^*`, `[\d-x]`, // only Go
		`(?=a)a`, `(?<!a)b`, `(a)\1`, `\u0041`, `[^]`, `a{1001}`, // only JavaScript
		`[[:alpha:]]`, `[]a]`, `a{01}`, `[^][a]`, // both, differently
		`a)(b`, `(a`, `[z-a]`, `a\`, // neither
	} {
		if compiled, _ := compilePattern(pattern); compiled != nil {
			t.Errorf("%s is accepted", pattern)
		}
	}
}

// judgeInJavaScript reads patterns and texts, and prints for each pattern which texts it matches. It throws an
// exception for an invalid pattern.
const judgeInJavaScript = `const {patterns, texts} = JSON.parse(require("fs").readFileSync(0, "utf8"));
console.log(JSON.stringify(patterns.map(p => texts.map(t => new RegExp(p, "u").test(t)))));`

// Whatever pattern is accepted, JavaScript accepts it too, and matches the same texts.
func TestAcceptedPatternsMatchSameTextsInJavaScript(t *testing.T) {
	testenv.Program(t, "node")

	pieces := []string{
		"a", "z", "ế", "0", "1", " ", "s", ".", "-", "^", "$", "|", "(", "(?:", ")", "[", "[", "[^", "]", "]", "*", "+", "?",
		"{", "}", "{2}", "{0,1}", ",", `\`, `\\`, `\s`, `\S`, `\d`, `\w`, `\W`, `\b`, `\B`, `\.`, `\-`, `\p{L}`, `\P{N}`, `\v`,
	}
	texts := []string{
		"", "a", "z", "s", "ế", "0", "-", ".", "^", `\`, `\s`, " ", "\n", "\r", "\v", "\u0085", "\u00a0", "\u2028", "\u3000",
		"\ufeff", "😀", "aa", "a0", "a-", "a z", "a\n", "ếa",
	}

	random := rand.New(rand.NewPCG(1, 1))
	var fields []Field
	var patterns []string
	for len(fields) < 3000 {
		var field Field
		for range 1 + random.IntN(6) {
			field.Pattern += pieces[random.IntN(len(pieces))]
		}
		if random.IntN(3) == 0 {
			field.Pattern = "[" + field.Pattern + "]"
		}
		if compiled, _ := compilePattern(field.Pattern); compiled != nil {
			fields = append(fields, field)
			patterns = append(patterns, field.AnchoredPattern())
		}
	}

	question, _ := json.Marshal(map[string]any{"patterns": patterns, "texts": texts})
	node := exec.CommandContext(t.Context(), "node", "-e", judgeInJavaScript)
	node.Stdin = bytes.NewReader(question)
	answer, err := node.CombinedOutput()
	if err != nil {
		t.Fatalf("running node: %v\n%s", err, answer)
	}
	var matches [][]bool
	if err := json.Unmarshal(answer, &matches); err != nil {
		t.Fatal(err)
	}

	for i, field := range fields {
		compiled, _ := compilePattern(field.Pattern)
		for j, text := range texts {
			if compiled.MatchString(text) != matches[i][j] {
				t.Errorf("%s matches %q in JavaScript: %t, but not so here", field.Pattern, text, matches[i][j])
			}
		}
	}
}

// Go accepts the flag (?i), but browsers do not, so the pattern is invalid.
func TestFieldWithInvalidPatternAcceptsNoText(t *testing.T) {
	field := Field{Type: String, Pattern: "(?i)a", Help: someText}
	if got, want := field.CheckLimits("a").EN, "is not in the expected form: Text"; got != want {
		t.Errorf("CheckLimits() = %q, want %q", got, want)
	}
}

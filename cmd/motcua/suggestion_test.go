package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// Wherever a message, a page or a starter file says "motcua" and a command, a script in testdata/examples runs exactly
// that command, with a value in place of each placeholder. TestHelpExamplesRunSuccessfully runs the scripts. To mention
// a command without suggesting it, leave out the word "motcua".
func TestEverySuggestedCommandIsRunByTestScript(t *testing.T) {
	var scripts string
	for _, file := range exampleScripts(t) {
		scripts += readGuide(t, file)
	}

	root := newRoot()
	count := 0
	for file, texts := range textsForUsers(t) {
		for _, text := range texts {
			for _, words := range suggestionsIn(root, text) {
				count++
				if !scriptLine(words).MatchString(scripts) {
					t.Errorf("%s suggests “motcua %s”; complete the command, or run it in testdata/examples/suggestions.sh",
						file, strings.Join(words, " "))
				}
			}
		}
	}
	if count < 150 {
		t.Errorf("only %d suggestions were found", count)
	}
}

// markup makes a tag end a suggestion in a page, and turns a translated placeholder into a plain one.
var markup = strings.NewReplacer("<", "\n<", `{{tr "placeholder::`, "", `"}}`, "")

// textsForUsers returns, by file, the strings of the repository's programs, and the contents of its translations, pages
// and starter files.
func textsForUsers(t *testing.T) map[string][]string {
	texts := map[string][]string{}
	must(t, filepath.WalkDir(repository, func(name string, d fs.DirEntry, err error) error {
		switch extension := filepath.Ext(name); {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{".git", ".cache", "dist", "testdata", "pgtest"}, d.Name()):
			return fs.SkipDir
		case extension == ".go" && !strings.HasSuffix(name, "_test.go"):
			texts[name] = stringsIn(t, name)
		case extension == ".po":
			texts[name] = []string{strings.ReplaceAll(readGuide(t, name), `\n`, "\n")}
		case extension == ".html" || filepath.Base(filepath.Dir(name)) == "skeletons":
			texts[name] = []string{markup.Replace(readGuide(t, name))}
		}
		return nil
	}))
	return texts
}

// stringsIn returns the strings in a Go file, except the examples of the help, which have their own test. It joins
// the operands of +, with %s for any that is not a literal.
func stringsIn(t *testing.T, name string) (found []string) {
	source := readGuide(t, name)
	if !strings.Contains(source, `motcua `) {
		return nil
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	must(t, err)

	var visit func(node ast.Node) bool
	var join func(expr ast.Expr) string
	join = func(expr ast.Expr) string {
		if sum, ok := expr.(*ast.BinaryExpr); ok && sum.Op == token.ADD {
			return join(sum.X) + join(sum.Y)
		}
		if literal, ok := expr.(*ast.BasicLit); ok {
			text, _ := strconv.Unquote(literal.Value) // "" for a number
			return text
		}
		ast.Inspect(expr, visit)
		return "%s"
	}
	visit = func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.KeyValueExpr:
			key, ok := node.Key.(*ast.Ident)
			return !ok || key.Name != "Example"
		case *ast.BinaryExpr:
			if node.Op != token.ADD {
				return true
			}
		case *ast.BasicLit:
		default:
			return true
		}
		text := join(node.(ast.Expr)) // may append to found
		found = append(found, text)
		return false
	}
	ast.Inspect(file, visit)
	return found
}

var (
	// afterProgram matches the program's name, up to the end of the line or of the clause.
	afterProgram = regexp.MustCompile(`motcua[ \n]((?: \.|[^\n,;:”)#` + "`" + `.]|[.:][^\s"])*)`)
	// trailingFlag matches a verb that is attached to a command's last word. It stands for --db, as in demo.go.
	trailingFlag = regexp.MustCompile(`([a-z])%(\[\d\])?s(\s|$)`)
	// placeholder matches what the user or the program fills in: a word in capitals, or a formatting verb.
	placeholder = regexp.MustCompile(`\p{Lu}[\p{Lu}-]+|%(\[\d\])?[sdv]`)
	// argument matches a word that cannot be prose.
	argument = regexp.MustCompile(`^(` + placeholder.String() + `)|\w[._]\w`)
)

// suggestionsIn returns the words of each command that text suggests, without the program's name.
func suggestionsIn(root *cobra.Command, text string) (commands [][]string) {
	text = strings.ReplaceAll(text, "motcua ", "\nmotcua ") // a line may suggest several commands
	for _, match := range afterProgram.FindAllStringSubmatch(text, -1) {
		line := strings.ReplaceAll(match[1], `"`, " ")
		words := strings.Fields(trailingFlag.ReplaceAllString(line, "$1 "))
		if n := commandLength(root, words); n > 0 {
			commands = append(commands, words[:n])
		}
	}
	return commands
}

// commandLength returns how many of words form a command line, or 0 if they do not begin with a command. The line
// ends at the first word of prose that the command does not need.
func commandLength(root *cobra.Command, words []string) (n int) {
	cmd := root
	for ; n < len(words); n++ {
		i := slices.IndexFunc(cmd.Commands(), func(sub *cobra.Command) bool { return sub.Name() == words[n] })
		if i < 0 {
			break
		}
		cmd = cmd.Commands()[i]
	}
	if cmd == root {
		return 0
	}

	var args []string
	for ; n < len(words); n++ {
		name, isFlag := strings.CutPrefix(words[n], "--")
		needsArgument := cmd.ValidateArgs(args) != nil || (cmd.Name() == "help" && args == nil)
		switch {
		case words[n] == "--help":
			return n + 1
		case isFlag:
			if flag := cmd.Flag(name); flag != nil && flag.NoOptDefVal == "" {
				n++ // the flag's value
			}
		case needsArgument || argument.MatchString(words[n]):
			args = append(args, words[n])
		default:
			return n
		}
	}
	return len(words)
}

// scriptLine returns a pattern for a line of a script that runs the suggested command, and adds nothing to it.
func scriptLine(words []string) *regexp.Regexp {
	var pattern strings.Builder
	for _, word := range words {
		literals := placeholder.Split(word, -1)
		for i := range literals {
			literals[i] = regexp.QuoteMeta(literals[i])
		}
		pattern.WriteString(" " + strings.Join(literals, `(?:"[^"]*"|[^-\s]\S*)`))
	}
	return regexp.MustCompile(`(?m)^motcua` + pattern.String() + `(?: [&>].*)?$`)
}

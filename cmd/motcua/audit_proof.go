package main

import (
	"cmp"
	"context"
	"encoding/json"
	"io"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/view/auditview"
)

func auditProveCmd(app *app) *cobra.Command {
	var folder, out string
	var options audit.ProofOptions
	cmd := &cobra.Command{
		Use:   "prove CASE",
		Short: app.Tr("Write a proof of one case that a court can check"),
		Long: app.Tr("Write a proof of one case, which a court can check with motcua audit verify FILE. The proof contains the\n" +
			"case's journal, a checkpoint that covers the journal, the procedure and the calendar. It contains " +
			"nothing\nabout other cases, and only the personal values that you name with --value.\n\nWith " +
			"--checkpoints, the proof uses the earliest saved checkpoint that covers the whole case."),
		Example: "  motcua audit prove 0001 --checkpoints checkpoints\n  motcua audit prove 0001 --value applicant --value reason --out proof.json",
		Args:    cobra.ExactArgs(1),
		RunE: app.withStore(cli.ReadOnly, func(ctx context.Context, s *session, args []string) (err error) {
			if options.Checkpoints, err = openCheckpoints(folder); err != nil {
				return err
			}
			proof, err := audit.For(s.Client).Prove(ctx, args[0], options)
			if err != nil {
				return err
			}

			if out == "-" {
				return app.PrintJSON(proof)
			}

			out = cmp.Or(out, proof.Number+".proof.json")
			if err := writeProof(out, &proof); err != nil {
				return err
			}
			return app.Print(render.ProofFile{
				File:    out,
				Number:  proof.Number,
				Entries: len(proof.Entries),
				Values:  len(proof.Values),
			})
		}),
	}

	flags := app.Flags(cmd)
	flags.Add(&folder, "--checkpoints FOLDER", "Use a checkpoint in this folder (default: the district's current checkpoint)")
	flags.Add(&options.Values, "--value NAME", `Include this personal value in the proof: the name of a field or a document, "reason" or "applicant"`)
	flags.Add(&out, "--out FILE", "Write to this file, or - for standard output (default: NUMBER.proof.json)")
	return cmd
}

func writeProof(file string, proof *auditview.CaseProof) error {
	return cli.WriteFile(file, func(w io.Writer) error {
		encoder := json.NewEncoder(w)
		encoder.SetIndent("", "  ")
		return cli.WriteError(file, encoder.Encode(proof))
	})
}

// maxProof is the maximum number of bytes read from a proof file.
const maxProof = 64 << 20

func auditVerifyCmd(app *app) *cobra.Command {
	var folder string
	cmd := &cobra.Command{
		Use:     "verify FILE",
		Short:   app.Tr("Check the proof of a case offline, without a database"),
		Example: "  motcua audit verify proof.json\n  motcua audit verify proof.json --checkpoints checkpoints",
		Args:    cobra.ExactArgs(1),
		RunE:    func(_ *cobra.Command, args []string) error { return app.verifyProof(args[0], folder) },
	}

	app.Flags(cmd).Add(&folder, "--checkpoints FOLDER", "Require the proof's checkpoint to be in this folder")
	return cmd
}

// verifyProof implements `motcua audit verify`. It checks a proof file, which contains one case's journal and a
// checkpoint that covers the journal. It prints the verdict, and returns an error if the proof is invalid. If
// checkpointFolder is not "", the proof's checkpoint must also be in that folder.
func (a *app) verifyProof(file, checkpointFolder string) error {
	checkpoints, err := openCheckpoints(checkpointFolder)
	if err != nil {
		return err
	}
	proof, err := a.ReadInput(file, maxProof, cli.ReadText)
	if proof == nil { // a file that is not text, such as a database, is refused below as not being a proof
		return err
	}

	// A failed check is reported in doc. An error means that the file is not a proof at all, or that the checkpoints
	// cannot be read, so report it as bad input and not as a verdict.
	doc, err := audit.VerifyProof(proof, checkpoints)
	if err != nil {
		return cli.BadInput("%s: %v", file, err)
	}

	if err := a.Print(doc); err != nil {
		return err
	}
	if !doc.OK {
		return cli.ErrRejected
	}
	return nil
}

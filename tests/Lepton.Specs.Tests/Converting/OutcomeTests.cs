namespace Lepton.Specs.Tests;

/// <summary>Which differences count as changing a job's outcome, and which files give no spec at all.</summary>
public sealed class OutcomeTests
{
    private const string Pod = "apiVersion: batch/v1\nkind: Job\nspec: {template: {spec: {containers: [{image: a}";

    [Theory]
    [InlineData("--qos=a --mail-type=END -A b -p c -o /logs/a --export=ALL --mem=2G", "python a.py >/dev/null")]
    [InlineData("--exclusive --gres=gpu:8 -N2", "srun a $SLURM_PROCID $HOSTNAME ${SIZE:-1} $SIZE >/tmp/a")]
    [InlineData("-a 1-9", "A=1; echo $A $SLURM_TMPDIR >>part-$SLURM_ARRAY_TASK_ID; awk '/loss/ {print $NF}' a")]
    [InlineData("", "echo Call it as: sbatch a; echo 'or sbatch b' >&2 # sbatch c")]
    [InlineData("", "usage() { printf \"sbatch a\\n\"; }\nUSAGE=\"sbatch a\"; a || die \"sbatch it again\"")]
    [InlineData("", "cat <<END\nsbatch a\ndocker run a\nEND\npython a.py --note \"made by sbatch here\"")]
    [InlineData("", "case a in a) echo \"mpirun a\" ;; esac; export SLURM_CPU_BIND=none")]
    [InlineData("", "set -- a b\necho $1")]
    public void A_batch_script_that_runs_as_before_has_only_routine_notes(string options, string script) =>
        Assert.Empty(Batch(options, script).Serious);

    [Theory]
    [InlineData("", "while getopts s: flag; do :; done", "3 getopts")]
    [InlineData("", "while [ $# -gt 0 ]; do shift; done", "3 $#")]
    [InlineData("", "for file; do a $file; done", "3 for file")]
    [InlineData("", "echo \"id $(sbatch --parsable a)\"", "3 sbatch")]
    [InlineData("", "echo a; trap 'sbatch a' USR1", "3 sbatch")]
    [InlineData("", "cat <<END | sbatch\na\nEND", "3 sbatch")]
    [InlineData("", "echo a >&2 && timeout 9 docker run --gpus all a", "3 docker")]
    [InlineData("-N2", "ssh $(scontrol show hostnames | tail -n1) a", "3 ssh")]
    [InlineData("", "conda activate a", "3 conda")]
    [InlineData("", "cd /scratch/ada", "3 /scratch/ada")]
    [InlineData("", "a --data=../data", "3 ../data")]
    [InlineData("", ". ~/env/bin/activate; a $UNKNOWN", "3 ~/env/bin/activate")]
    [InlineData("", "a \"$SCRATCH/b\"", "3 SCRATCH")]
    [InlineData("-a 1-9", "a >> all.csv", "3 all.csv")]
    [InlineData("--dependency=afterok:7", "a", "2 --dependency")]
    [InlineData("--chdir=/srv", "a", "2 --chdir")]
    [InlineData("--export=TOKEN", "a", "2 --export")]
    [InlineData("--unheard-of", "a", "2 --unheard-of")]
    public void What_can_change_the_outcome_of_a_batch_script_is_marked(string options, string script, string note) =>
        Assert.Equal([note], Batch(options, script).Serious);

    [Fact]
    public void A_program_in_another_language_is_asked_for_its_arguments_until_it_has_them()
    {
        const string Script = "#!/usr/bin/env python3\n#SBATCH --mem=1G\nimport sys\nprint(sys.argv[1:])";
        Assert.Equal(["4 argv"], new Converted(Script).Serious);
        Assert.Empty(new Converted(Script, "a").Serious);
    }

    [Theory]
    [InlineData("--exclusive", "make", false)]
    [InlineData("--exclusive", "export NCCL_DEBUG=WARN", true)]
    [InlineData("--mem=0 -p gpu-long", "make", true)]
    public void A_whole_node_without_gpus_is_marked_and_gets_some_if_it_uses_them(string options, string run, bool gets)
    {
        var converted = Batch(options, run);
        Assert.Contains("GPUs", Assert.Single(converted.Notes, note => note.ChangesOutcome).Message);
        Assert.Equal(gets, converted.Yaml.Contains("  gpus: 1\n", StringComparison.Ordinal));
    }

    [Fact]
    public void A_script_with_a_whole_node_counts_all_its_gpus() =>
        Assert.Equal("3", Batch("--exclusive", "echo $SLURM_GPUS_ON_NODE").Run(("LEPTON_DEVICES", "a,b,c")));

    [Theory]
    [InlineData("sbatch next.sbatch; echo done")]
    [InlineData("id=$(sbatch --parsable next.sbatch); echo done")]
    public void A_script_that_submits_a_further_job_cannot_succeed_without_it(string script)
    {
        using var task = new ConvertedTask(Batch("", script).Spec);
        Assert.Equal((137, "sbatch: Lepton has no such command."), task.End());
    }

    [Theory]
    [InlineData("-o a.out", "out\nerr", "out\nerr\n", null)]
    [InlineData("-o a.out -e a.err", "err\nout", "out\n", "err\n")]
    [InlineData("-e a.err", "out\nerr", null, "err\n")]
    [InlineData("-o /dev/null -e a.err", "out\nerr", null, "err\n")]
    public void The_log_has_what_goes_to_the_files(string options, string log, string? output, string? error)
    {
        using var task = new ConvertedTask(Batch(options, "echo out; echo err >&2").Spec);
        string? Text(string name) => File.Exists(task.PathOf(name)) ? File.ReadAllText(task.PathOf(name)) : null;
        Assert.Equivalent(log.Split('\n'), task.Output().Split('\n'), strict: true);
        Assert.Equal((output, error), (Text("work/a.out"), Text("work/a.err")));
    }

    [Theory]
    [InlineData("resources: {cloud: aws, any_of: [{region: a}], ports: 80}\nrun: echo docker run a")]
    [InlineData("setup: |\n  a >/dev/null\n  echo a | sed '/b/d' >c\n  hf download a --local-dir b\nrun: mpirun a")]
    [InlineData("num_nodes: 2\nfile_mounts: {/data: 's3://a'}\nrun: a /data")]
    public void A_task_that_runs_as_before_has_only_routine_notes(string text) =>
        Assert.Empty(new Converted(text).Serious);

    [Theory]
    [InlineData("setup: echo a >/tmp/a\nrun: a", "1 /tmp/a")]
    [InlineData("setup: wget -P \"/opt/models\" a\nrun: a", "1 /opt/models")]
    [InlineData("setup: git clone a ../b\nrun: a", "1 ../b")]
    [InlineData("setup: touch $TMPDIR/a\nrun: a", "1 $TMPDIR/a")]
    [InlineData("envs: {TO: /mnt/a}\nsetup: mkdir $TO\nrun: a", "2 $TO")]
    [InlineData("setup: hf download a\nrun: a", "1 home folder")]
    [InlineData("setup: nvidia-smi\nrun: a", "1 nvidia-smi")]
    [InlineData("num_nodes: 2\nrun: /opt/mpi/bin/mpiexec -n 2 a", "2 mpiexec")]
    [InlineData("num_nodes: 2\nrun: deepspeed --hostfile h a", "2 deepspeed")]
    [InlineData("num_nodes: 2\nrun: horovodrun -np 2 a", "2 horovodrun")]
    [InlineData("run: bash -c 'podman run a'", "1 podman")]
    [InlineData("run: docker compose up", "1 docker")]
    [InlineData("resources: {instance_type: p5.48xlarge, zone: a}\nrun: a", "1 resources.instance_type")]
    [InlineData("file_mounts: {/data: 's3://a'}\nrun: a", "1 file_mounts./data")]
    [InlineData("run: python a.py", "0 memory")]
    public void What_can_change_the_outcome_of_a_task_is_marked(string text, string note) =>
        Assert.Equal([note], new Converted(text).Serious);

    [Theory]
    [InlineData("#SBATCH -N2 -a 1-3\nsrun a", "1 Each index of this array has several nodes")]
    [InlineData("#SBATCH -N2 -a 1-3\nbash steps.sh", "1 Each index of this array has several nodes")]
    [InlineData("#SBATCH --ntasks=$N\nsrun a", "1 --ntasks $N is no number")]
    [InlineData("#SBATCH --gpus=4 --ntasks-per-gpu=1\nsrun a", "1 The number of tasks follows from")]
    [InlineData("#SBATCH --gpus=4 --gpus-per-task=1\nsrun a", "1 The number of tasks follows from")]
    [InlineData("name: a\nexecution: parallel\n---\nrun: a\n---\nrun: b", "2 The tasks of a job group")]
    [InlineData("run: a\n---\nsetup: b", "3 The task has no commands")]
    [InlineData("run: a\n---\nservice: {}\nrun: b", "3 A step of a pipeline cannot have `service`")]
    [InlineData("num_nodes: many\nrun: a", "1 num_nodes is no number")]
    [InlineData("file_mounts: {/a: {source: 's3://b'}}\nrun: a >/a/c", "1 The task writes to the bucket at /a")]
    [InlineData($"{Pod}]}}}}}}\n---\n{Pod}]}}}}}}", "5 The file has several jobs")]
    [InlineData($"{Pod}, {{image: b}}]}}}}}}", "3 The pod has several containers")]
    [InlineData($"{Pod}], initContainers: [{{image: b}}]}}}}}}", "3 The pod has several containers")]
    public void No_spec_is_written_that_would_do_a_part_of_the_work(string text, string error) =>
        Assert.StartsWith(error, Converted.Refusal(text), StringComparison.Ordinal);

    [Theory]
    [InlineData("#SBATCH --container-image=/fsx/nemo.sqsh\na", 1)]
    [InlineData("#SBATCH -N1\nsrun --container-image ./nemo.sqsh a", 2)]
    [InlineData("#SBATCH -N1\n: \"${I:=$APPS/nemo.sqsh}\"\nA=(--container-image $I)\nsrun \"${A[@]}\" a", 2)]
    [InlineData("#SBATCH -N1\nenroot start nemo.sqsh a", 2)]
    [InlineData("#SBATCH -N1\napptainer exec /images/nemo.sqsh a", 2)]
    public void A_squashfs_image_is_refused_by_its_name(string text, int line) =>
        Assert.StartsWith($"{line} nemo.sqsh is a SquashFS image", Converted.Refusal(text), StringComparison.Ordinal);

    [Theory]
    [InlineData("type: task\ncommands: [a]\nresources: {gpu: 24GB}", "1 This is a task of dstack")]
    [InlineData("name: a\ntype: \"service\"\nimage: b\nport: 80", "2 This is a service of dstack")]
    [InlineData("type: dev-environment\nide: vscode", "1 This is a dev-environment of dstack")]
    [InlineData("type: fleet\nresources: {gpu: 1}", "1 This is a fleet of dstack")]
    [InlineData("entrypoint: a\nresources: {slots: 1}", "0 The text has no #SBATCH line")]
    public void A_file_of_another_system_is_not_taken_for_a_task_of_skypilot(string text, string error) =>
        Assert.StartsWith(error, Converted.Refusal(text), StringComparison.Ordinal);

    private static Converted Batch(string options, string script) =>
        new($"#!/bin/bash\n#SBATCH --mem=1G {options}\n{script}\n");
}

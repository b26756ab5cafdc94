namespace Lepton.Specs.Tests;

public sealed class ImageConversionTests
{
    [Theory]
    [InlineData("apptainer exec --nv /images/a.sif echo hi", "/images/a.sif")]
    [InlineData("module load apptainer/1.3\nsingularity exec -e \\\n  docker://perl:5 \\\n echo hi", "perl:5")]
    [InlineData("SIF=\"/a.sif\"\napptainer exec --env A=hi \"${SIF}\" printenv A", "/a.sif")]
    [InlineData("#SBATCH --container-image=nvcr.io#nvidia/pytorch:24.01\necho hi", "nvcr.io/nvidia/pytorch:24.01")]
    public void The_image_of_a_batch_script_becomes_that_of_the_task(string lines, string image)
    {
        var converted = new Converted($"#!/bin/bash -e\n#SBATCH -J a\n{lines}\n");

        Assert.Equal((image, "hi"), (converted.Spec.Run!.Image, converted.Run().Trim()));
        Assert.Empty(converted.Dropped);
    }

    [Fact]
    public void Srun_loses_its_image_and_mounts_are_reported()
    {
        var converted = new Converted("""
            #!/bin/bash
            #SBATCH -J a
            srun --container-image 'ubuntu:24.04' --container-mounts=/data:/data hostname
            apptainer exec -B /scratch docker://ubuntu:24.04 id
            """);

        Assert.Equal("ubuntu:24.04", converted.Spec.Run!.Image);
        Assert.EndsWith("srun --container-mounts=/data:/data hostname\nid\n", converted.Spec.Run.Script);
        Assert.Equal(["3 srun --container-mounts", "4 --bind /scratch"], converted.Dropped);
    }

    [Theory]
    [InlineData("apptainer exec a.sif id")]
    [InlineData("apptainer exec $UNKNOWN id")]
    [InlineData("apptainer exec --pwd /code /a.sif id")]
    [InlineData("apptainer exec /a.sif id; apptainer exec /b.sif id")]
    [InlineData("apptainer exec /a.sif id; apptainer run /a.sif")]
    public void Any_other_call_stays_and_gets_a_note(string line)
    {
        var converted = new Converted($"#!/bin/bash\n#SBATCH -J a\n{line}\n");

        Assert.Null(converted.Spec.Run!.Image);
        Assert.Contains(line, converted.Spec.Run.Script, StringComparison.Ordinal);
        Assert.Contains(converted.Notes, note => note is { Line: 3, Subject: "apptainer" });
    }

    [Fact]
    public void A_TrainJob_becomes_a_gang()
    {
        var converted = new Converted("""
            apiVersion: trainer.kubeflow.org/v1alpha1
            kind: TrainJob
            metadata: {name: tune}
            spec:
              runtimeRef: {name: torch-distributed, kind: ClusterTrainingRuntime}
              initializer: {model: {storageUri: "hf://a/b"}}
              trainer:
                image: pytorch/pytorch:2.7.1
                command: [torchrun, train.py]
                numNodes: 4
                numProcPerNode: 2
                resourcesPerNode: {limits: {nvidia.com/gpu: 2}}
            """);

        Assert.Equal((4, "pytorch/pytorch:2.7.1"), (converted.Spec.Gang!.Size, converted.Spec.Run!.Image));
        Assert.Equal("2", converted.Variable("PET_NPROC_PER_NODE"));
        Assert.Contains("gpus: 2", converted.Yaml, StringComparison.Ordinal);
        Assert.Equal(["6 spec.initializer"], converted.Dropped);
    }
}

namespace Lepton.Tests.Shared.Fuzzing;

/// <summary>Files of other systems that use most of what the converter reads, with one value in each line.</summary>
internal static class ForeignFiles
{
    public const string SlurmArray = """
        #!/bin/bash
        #SBATCH --job-name=Sweep_1
        #SBATCH --partition=night
        #SBATCH --array=1-24%4
        #SBATCH --cpus-per-task=8
        #SBATCH --mem-per-cpu=4G
        #SBATCH --gres=gpu:a100:1
        #SBATCH --time=1-12
        #SBATCH --output=logs/%A_%a.out
        #SBATCH --exclude=n03,n04
        #SBATCH --signal=B:USR1@90
        #SBATCH --export=MODE=fast
        module load cuda
        srun python train.py --part $SLURM_ARRAY_TASK_ID --on $SLURM_JOB_ACCOUNT
        #SBATCH --qos=high
        """;

    public const string SlurmNodes = """
        #!/bin/bash
        #SBATCH --nodes=2
        #SBATCH --ntasks-per-node=4
        #SBATCH --gpus-per-node=4
        #SBATCH --cpus-per-gpu=6
        #SBATCH --mem=64000
        #SBATCH --chdir=/srv/work
        head=$(scontrol show hostnames "$SLURM_JOB_NODELIST" | head -n 1)
        address=$(srun -N1 -n1 -w "$head" hostname --ip-address)
        srun --cpu-bind=none -l \
          python train.py --head "$address" --rank "$SLURM_PROCID"
        """;

    public const string SkyPilot = """
        name: tune
        num_nodes: 2
        workdir: .
        resources:
          accelerators:
            - H100:8
            - A100:8
          cpus: 16+
          memory: 64+
          use_spot: true
          image_id: docker:python:3.13
          job_recovery:
            max_restarts_on_errors: 2
        envs:
          EPOCHS: 3
          DATA: ${HOME}/data
          HF_TOKEN:
        file_mounts:
          /data: s3://bucket
        setup: |
          pip install torch
          sudo apt install git
        run: |
          head=$(echo "$SKYPILOT_NODE_IPS" | head -n1)
          torchrun --node_rank $SKYPILOT_NODE_RANK train.py $SKYPILOT_CLUSTER_INFO
        """;

    public const string SkyServe = """
        name: chat
        service:
          readiness_probe:
            path: /v1/completions
            initial_delay_seconds: 600
            headers:
              X-Model: $MODEL
            post_data:
              model: $MODEL
              max_tokens: 1
          replica_policy:
            min_replicas: 2
            max_replicas: 4
            target_qps_per_replica: 3
            downscale_delay_seconds: 90
        resources:
          ports: 8000
        envs:
          MODEL: small
        file_mounts:
          /models:
            source: s3://bucket/$MODEL
            mode: COPY
          ~/chat.json: conf/chat.json
        run: |
          echo /models --port 8000 --max-len 8000
        """;

    public const string SkyPipeline = """
        name: nightly
        ---
        name: train
        num_nodes: 2
        envs:
          EPOCHS: 2
        resources:
          accelerators: L4:1
        file_mounts:
          /data: s3://first
          /models:
            name: models
        run: train /data --out /models
        ---
        name: train
        envs:
          EPOCHS: 3
        file_mounts:
          /data: s3://second
        setup: git clone tools
        run: train /data
        ---
        workdir: .
        file_mounts:
          /models:
            name: models
        run: evaluate /models
        """;

    public const string Job = """
        apiVersion: v1
        kind: Service
        ---
        apiVersion: batch/v1
        kind: Job
        metadata:
          name: render
          namespace: films
          labels:
            app.kubernetes.io/name: render
        spec:
          completions: 24
          parallelism: 4
          completionMode: Indexed
          backoffLimitPerIndex: 2
          activeDeadlineSeconds: 600
          template:
            spec:
              restartPolicy: Never
              terminationGracePeriodSeconds: 45
              nodeSelector:
                zone: a
              tolerations:
                - key: gpu
                  operator: Exists
                  tolerationSeconds: 5
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms:
                      - matchExpressions:
                          - key: rack
                            operator: In
                            values:
                              - r1
              containers:
                - name: render
                  image: blender:4
                  workingDir: /work
                  command:
                    - render
                  args:
                    - --to=$(TO)/$(JOB_COMPLETION_INDEX)
                    - $$(TO) ${TO}
                  env:
                    - name: TO
                      value: /out
                    - name: CUDA_VISIBLE_DEVICES
                      value: all
                    - name: TOKEN
                      valueFrom:
                        secretKeyRef:
                          name: store
                          key: token
                  resources:
                    requests:
                      cpu: 500m
                      memory: 1Gi
                    limits:
                      memory: 2G
                      nvidia.com/gpu: 1
        """;

    public const string PyTorchJob = """
        apiVersion: kubeflow.org/v1
        kind: PyTorchJob
        metadata:
          name: mnist
        spec:
          nprocPerNode: 2
          runPolicy:
            backoffLimit: 5
          pytorchReplicaSpecs:
            Master:
              replicas: 1
              restartPolicy: OnFailure
              template:
                spec:
                  containers:
                    - name: pytorch
                      image: mnist:1
                      command:
                        - train
                        - --rank=$(RANK)
                      resources:
                        limits:
                          cpu: 2
            Worker:
              replicas: 3
              restartPolicy: OnFailure
              template:
                spec:
                  containers:
                    - name: pytorch
                      image: mnist:1
                      command:
                        - train
                        - --rank=$(RANK)
                      resources:
                        limits:
                          cpu: 4
        """;

    public static readonly string[] All = [SlurmArray, SlurmNodes, SkyPilot, SkyServe, SkyPipeline, Job, PyTorchJob];
}

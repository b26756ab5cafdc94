# shellcheck shell=bash
# Finds the SDK, and puts the programs of the integration tests on the PATH. All are pinned, so that a failure has one
# cause.
source infra/testing/python.sh

require_dotnet() {
  command -v dotnet >/dev/null || refuse "dotnet is not on the PATH. Install the .NET 11 SDK."
  local version
  version=$(dotnet --version 2>&1 | head -n 1)
  [[ $version == 11.* ]] || refuse "The .NET 11 SDK is needed, and 'dotnet --version' says: $version"
  # The test programs find the runtime by this variable, wherever it is installed.
  DOTNET_ROOT=$(dotnet --list-runtimes | sed -n 's|^Microsoft.NETCore.App .*\[\(.*\)/shared/.*|\1|p' | tail -n 1)
  export DOTNET_ROOT
}

# use_tools takes the arguments of cached_tools, puts the programs on the PATH, and leaves their folder in $folder.
use_tools() {
  folder=$(cached_tools "$@") || { say "Tests that need $2 are skipped."; return 1; }
  export PATH=$folder/path:$PATH
}

use_bucket_tools() {
  use_tools buckets "MinIO and rclone" "minio rclone" conda_create minio-server=2025.01.20 rclone=1.73.3
}

# install_chat FOLDER SERVER CLIENT
install_chat() { conda_create "$1" "$2" && npm install --prefix "$1" --ignore-scripts --no-audit --no-fund "$3"; }

# nuget_download FOLDER PACKAGE VERSION
nuget_download() {
  mkdir -p "$1" && cat >"$1/download.csproj" <<PROJECT && dotnet restore "$1/download.csproj" --packages "$1/packages"
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
  <ItemGroup><PackageDownload Include="$2" Version="[$3]" /></ItemGroup>
</Project>
PROJECT
}

# install_tools NAME...: installs what the integration tests of these projects use into the user's cache.
install_tools() {
  local folder
  # Azurite is Microsoft's emulator of Azure's storage.
  if references 'Shared/(Servers/\*|Buckets)' "$@"; then
    use_tools azurite Azurite "azurite-table azurite-blob" npm_create azurite@3.38.0
  fi
  if references Shared/Buckets "$@"; then use_bucket_tools; fi
  if references Shared/Apptainer "$@"; then use_tools apptainer Apptainer apptainer conda_create apptainer=1.4.5; fi
  if references Shared/MpiImage "$@" &&
    use_tools mpi "Open MPI" "" conda_create openmpi=5 mpi4py python=3.12 bash coreutils; then
    export LEPTON_TEST_MPI=$folder
  fi
  if references Shared/Ec2 "$@"; then use_tools cloud moto moto_server conda_create moto=5.1.22 python=3.12; fi
  # The build of llama.cpp for CPUs is a fraction of the size of that for CUDA.
  if references Shared/TinyLanguageModel "$@" &&
    use_tools chat "llama.cpp and OpenAI's client" llama-server install_chat 'llama.cpp=9222=cpu*' openai@7.83.0; then
    export LEPTON_TEST_NODE_MODULES=$folder/node_modules
  fi
  # The dashboard of Aspire receives OTLP, and has an API for the traces that it has got.
  if [[ " $* " == *" Lepton.EndToEnd.Tests "* ]] &&
    use_tools otlp "the Aspire dashboard" "" nuget_download Aspire.Dashboard.Sdk.linux-x64 13.6.5; then
    LEPTON_TEST_OTLP_RECEIVER=$(echo "$folder"/packages/*/*/tools/Aspire.Dashboard)
    export LEPTON_TEST_OTLP_RECEIVER
  fi
  # Gradio imports pytz without depending on it, and pandas 3 no longer brings it.
  if [[ " $* " == *" Lepton.Dashboard.Tests "* ]] &&
    use_tools apps "Gradio and FastAPI" "" conda_create gradio=6.8.0 pytz python=3.12; then
    export LEPTON_TEST_APPS=$folder/bin/python
  fi
  if [[ " $* " == *" Lepton.Silo.Tests "* ]] &&
    use_tools hub "the client of the Hugging Face Hub" "" conda_create huggingface_hub=1.32.0 python=3.12; then
    export LEPTON_TEST_HUB_CLIENT=$folder/bin/python
  fi
  if references Shared/Kubernetes "$@" && [ "$(id -u)" = 0 ]; then
    use_tools kubernetes "Kubernetes, etcd and Helm" \
      "etcd helm kubectl kubelet kube-apiserver kube-controller-manager kube-scheduler kube-proxy" \
      conda_create kubernetes-{server,node,client}"=1.34.3" etcd=3.4.16 kubernetes-helm=4.2.0
  fi
  [[ " $* " != *" Lepton.Cuda.Tests "* ]] || use_tools cuda ptxas ptxas conda_create cuda-nvcc-tools=13.2.51
  [[ " $* " != *" Lepton.Cli.Tests "* ]] || use_tools powershell PowerShell pwsh conda_create powershell=7.5.4
  needs_servers "$@" || return 0
  if folder=$(python_tools); then
    export PATH=$folder/path:$PATH LEPTON_TEST_PYTHON=$folder/bin/python
  else
    say "Tests that need uv, Optuna or submitit are skipped."
  fi
}

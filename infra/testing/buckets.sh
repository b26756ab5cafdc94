# shellcheck shell=bash
# Installs the servers of S3 that tests start into the user's cache, by micromamba.

# Both are pinned, so that a failure has one cause.
bucket_servers=(minio-server=2025.01.20 rclone=1.73.3)

# Prints a folder with both programs, or fails. The lock keeps two runs from installing at once.
bucket_tools() (
  command -v micromamba >/dev/null || exit 1
  cache=${XDG_CACHE_HOME:-$HOME/.cache}/lepton-tests
  sum=$(sha256sum <<<"${bucket_servers[*]}") && mkdir -p "$cache" || exit 1
  folder=$cache/buckets-${sum:0:12}
  exec 9>"$folder.lock" && flock 9 || exit 1
  if [ ! -e "$folder/.installed" ]; then
    echo "Installing MinIO and rclone into $folder." >&2
    rm -rf "$folder"
    if ! micromamba create -y -q -p "$folder" --override-channels -c conda-forge "${bucket_servers[@]}" \
      >"$folder.log" 2>&1 </dev/null; then
      tail -n 3 "$folder.log" >&2
      exit 1
    fi
    mkdir "$folder/path" && ln -s ../bin/minio ../bin/rclone "$folder/path/" && : >"$folder/.installed" || exit 1
  fi
  echo "$folder/path"
)

# Puts both on the PATH. No SDK in a test may ask a metadata service for credentials.
install_bucket_tools() {
  local folder
  export AWS_EC2_METADATA_DISABLED=true
  if folder=$(bucket_tools); then
    export PATH=$folder:$PATH
  else
    say "Tests that use MinIO or rclone are skipped. They need micromamba."
  fi
}

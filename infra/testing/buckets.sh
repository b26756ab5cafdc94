# shellcheck shell=bash
# Installs the servers of S3 that tests start into the user's cache, by micromamba.

# Both are pinned, so that a failure has one cause.
bucket_servers=(minio-server=2025.01.20 rclone=1.73.3)

# Puts both on the PATH. No SDK in a test may ask a metadata service for credentials.
install_bucket_tools() {
  local folder
  export AWS_EC2_METADATA_DISABLED=true
  if folder=$(cached_tools buckets "MinIO and rclone" "minio rclone" conda_create "${bucket_servers[@]}"); then
    export PATH=$folder/path:$PATH
  else
    say "Tests that use MinIO or rclone are skipped. They need micromamba."
  fi
}

// What each native number of the product means. NativeNumbersTests defines FILE_NAME for each constant, struct and
// field of the C# files that call the C library, and compiles this file for x64 and for arm64.
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/bpf.h>
#include <linux/fs.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <malloc.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

#define SAME(ours, theirs) _Static_assert((ours) == (long long)(theirs), #ours " is not " #theirs);
#define HOLDS(bytes, type) _Static_assert((bytes) >= sizeof(type), #bytes " cannot hold " #type);
#define FIELD(ours, type, member) \
    _Static_assert(ours == offsetof(type, member) && ours##_SIZE == sizeof(((type *)0)->member), #ours);
// These numbers are Lepton's own, so no header has them.
#define OWN(...)
#ifdef __aarch64__
#define ARCH(x64, arm64) arm64
#else
#define ARCH(x64, arm64) x64
#endif

OWN(AgentProcess_RefusedOptions, AgentProcess_LastWords, AgentProcess_KeptPart, AgentProcess_KeptAtMost)
OWN(AgentProcess_KeptAtLeast)

SAME(AtomicFile_ReadAndCloseOnExec, O_RDONLY | O_CLOEXEC)
SAME(AtomicFile_NotReadable, EACCES)
SAME(AtomicFile_NotSupported, EINVAL)
OWN(AtomicFile_Options_None, AtomicFile_Options_Private, AtomicFile_Options_NoSync, AtomicFile_Options_Concurrent)

SAME(ConfinedFolder_NewFile, DEFFILEMODE)
SAME(ConfinedFolder_NewFolder, ACCESSPERMS)
SAME(ConfinedFolder_LongestName, PATH_MAX)
OWN(ConfinedFolder_DeepestRemoval)

OWN(ConnectionOwner_LocalAddress, ConnectionOwner_FarAddress, ConnectionOwner_State, ConnectionOwner_User)

SAME(DecoderLimits_LimitData, RLIMIT_DATA)
SAME(DecoderLimits_NotPermitted, EPERM)
SAME(DecoderLimits_NotMapped, EINVAL)
OWN(DecoderLimits_Nobody)

SAME(ARCH(DeviceFilter_BpfCallOnX64, DeviceFilter_BpfCallOnArm64), SYS_bpf)
SAME(DeviceFilter_LoadProgram, BPF_PROG_LOAD)
SAME(DeviceFilter_AttachProgram, BPF_PROG_ATTACH)
SAME(DeviceFilter_DeviceProgram, BPF_PROG_TYPE_CGROUP_DEVICE)
SAME(DeviceFilter_DeviceHook, BPF_CGROUP_DEVICE)
SAME(DeviceFilter_AccessOffset, offsetof(struct bpf_cgroup_dev_ctx, access_type))
SAME(DeviceFilter_MajorOffset, offsetof(struct bpf_cgroup_dev_ctx, major))
SAME(DeviceFilter_MinorOffset, offsetof(struct bpf_cgroup_dev_ctx, minor))
SAME(DeviceFilter_Character, BPF_DEVCG_DEV_CHAR)
SAME(DeviceFilter_ReadOrWrite, (BPF_DEVCG_ACC_READ | BPF_DEVCG_ACC_WRITE) << 16)
SAME(DeviceFilter_LoadWord, BPF_LDX | BPF_MEM | BPF_W)
SAME(DeviceFilter_Move, BPF_ALU64 | BPF_MOV | BPF_K)
SAME(DeviceFilter_Exit, BPF_JMP | BPF_EXIT)
SAME(DeviceFilter_SkipIfAnyBit, BPF_JMP | BPF_JSET | BPF_K)
SAME(DeviceFilter_SkipIfUnequal, BPF_JMP | BPF_JNE | BPF_K)
SAME(DeviceFilter_SkipIfBelow, BPF_JMP | BPF_JLT | BPF_K)
SAME(DeviceFilter_SkipIfAbove, BPF_JMP | BPF_JGT | BPF_K)
SAME(DeviceFilter_TryAgain, EAGAIN)
SAME(DeviceFilter_Register_Result, BPF_REG_0)
SAME(DeviceFilter_Register_Context, BPF_REG_1)
SAME(DeviceFilter_Instruction, sizeof(struct bpf_insn))
FIELD(DeviceFilter_Instruction_Code, struct bpf_insn, code)
FIELD(DeviceFilter_Instruction_Offset, struct bpf_insn, off)
FIELD(DeviceFilter_Instruction_Value, struct bpf_insn, imm)
SAME(DeviceFilter_Instruction_Registers, offsetof(struct bpf_insn, off) - 1)
SAME(DeviceFilter_LoadRequest, offsetof(union bpf_attr, log_level))
FIELD(DeviceFilter_LoadRequest_Type, union bpf_attr, prog_type)
FIELD(DeviceFilter_LoadRequest_Count, union bpf_attr, insn_cnt)
FIELD(DeviceFilter_LoadRequest_Instructions, union bpf_attr, insns)
FIELD(DeviceFilter_LoadRequest_Licence, union bpf_attr, license)
SAME(DeviceFilter_AttachRequest, offsetof(union bpf_attr, attach_flags))
FIELD(DeviceFilter_AttachRequest_Cgroup, union bpf_attr, target_fd)
FIELD(DeviceFilter_AttachRequest_Program, union bpf_attr, attach_bpf_fd)
FIELD(DeviceFilter_AttachRequest_Hook, union bpf_attr, attach_type)
OWN(DeviceFilter_Register_Access, DeviceFilter_Register_Major, DeviceFilter_Register_Minor)

SAME(DeviceNumber_AtWorkingFolder, AT_FDCWD)
SAME(DeviceNumber_WantsType, STATX_TYPE)
SAME(DeviceNumber_TypeMask, S_IFMT)
SAME(DeviceNumber_CharacterDevice, S_IFCHR)
HOLDS(DeviceNumber_StatusSize, struct statx)
SAME(DeviceNumber_ModeOffset, offsetof(struct statx, stx_mode))
SAME(DeviceNumber_MajorOffset, offsetof(struct statx, stx_rdev_major))
SAME(DeviceNumber_MinorOffset, offsetof(struct statx, stx_rdev_minor))

SAME(DiskFaults_NoPermission, EACCES)
SAME(DiskFaults_IoError, EIO)
SAME(DiskFaults_NoSpace, ENOSPC)
SAME(DiskFaults_ReadOnly, EROFS)
SAME(DiskFaults_OverQuota, EDQUOT)
SAME(DiskFaults_InUse, EWOULDBLOCK)

SAME(DiskTrouble_NoPermission, EACCES)
SAME(DiskTrouble_IoError, EIO)
SAME(DiskTrouble_NoSpace, ENOSPC)
SAME(DiskTrouble_ReadOnly, EROFS)
SAME(DiskTrouble_OverQuota, EDQUOT)
OWN(DiskTrouble_NextToNothing)

SAME(DiskUse_AtWorkingFolder, AT_FDCWD)
SAME(DiskUse_NotThroughLinks, AT_SYMLINK_NOFOLLOW)
SAME(DiskUse_BasicFields, STATX_BASIC_STATS)
SAME(DiskUse_BlockBytes, S_BLKSIZE)
SAME(DiskUse_KindOfFile, S_IFMT)
SAME(DiskUse_RegularFile, S_IFREG)
SAME(DiskUse_Status, sizeof(struct statx))
FIELD(DiskUse_Status_Mode, struct statx, stx_mode)
FIELD(DiskUse_Status_Inode, struct statx, stx_ino)
FIELD(DiskUse_Status_Blocks, struct statx, stx_blocks)
FIELD(DiskUse_Status_DeviceMajor, struct statx, stx_dev_major)
FIELD(DiskUse_Status_DeviceMinor, struct statx, stx_dev_minor)

SAME(DurableFile_ReadOnly, O_RDONLY)
SAME(DurableFile_Write, SYNC_FILE_RANGE_WRITE)
SAME(DurableFile_DontNeed, POSIX_FADV_DONTNEED)
SAME(DurableFile_NoSpace, ENOSPC)
SAME(DurableFile_OverQuota, EDQUOT)

SAME(Epoll_Readable, EPOLLIN)
SAME(Epoll_OneShot, EPOLLONESHOT)
SAME(Epoll_Adds, EPOLL_CTL_ADD)
SAME(Epoll_Removes, EPOLL_CTL_DEL)
SAME(Epoll_CloseOnExec, EPOLL_CLOEXEC)
HOLDS(Epoll_EventBytes, struct epoll_event)
SAME(ARCH(Epoll_DataAtX64, Epoll_DataAtArm64), offsetof(struct epoll_event, data))
SAME(ARCH(Epoll_DataAtX64, Epoll_DataAtArm64) + 8, sizeof(struct epoll_event))

SAME(FileCalls_FileKind_Unknown, DT_UNKNOWN)
SAME(FileCalls_FileKind_Pipe, DT_FIFO)
SAME(FileCalls_FileKind_CharacterDevice, DT_CHR)
SAME(FileCalls_FileKind_Folder, DT_DIR)
SAME(FileCalls_FileKind_BlockDevice, DT_BLK)
SAME(FileCalls_FileKind_File, DT_REG)
SAME(FileCalls_FileKind_Link, DT_LNK)
SAME(FileCalls_FileKind_Socket, DT_SOCK)
SAME(FileCalls_NotThere, ENOENT)
SAME(FileCalls_NoAccess, EACCES)
SAME(FileCalls_LinksInCircles, ELOOP)
SAME(FileCalls_CloseOnExec, O_CLOEXEC)
SAME(FileCalls_NameOnly, O_PATH)
SAME(ARCH(FileCalls_NoFollowX64, FileCalls_NoFollowArm64), O_NOFOLLOW)
SAME(FileCalls_LongestTarget, PATH_MAX)
SAME(FileCalls_OfDescriptor, AT_EMPTY_PATH)
SAME(FileCalls_WorkingFolder, AT_FDCWD)
SAME(FileCalls_LinkItself, AT_SYMLINK_NOFOLLOW)
SAME(FileCalls_BasicStates, STATX_BASIC_STATS)
SAME(FileCalls_SetSignal, F_SETSIG)
SAME(FileCalls_SetLease, F_SETLEASE)
SAME(FileCalls_ReadLease, F_RDLCK)
SAME(FileCalls_NoLease, F_UNLCK)
SAME(FileCalls_TryAgain, EAGAIN)
SAME(FileCalls_HarmlessSignal, SIGURG)
SAME(FileCalls_KindInEntry, offsetof(struct dirent, d_type))
SAME(FileCalls_NameInEntry, offsetof(struct dirent, d_name))
HOLDS(FileCalls_StateBytes, struct statx)
SAME(FileCalls_LinksAt, offsetof(struct statx, stx_nlink))
SAME(FileCalls_OwnerAt, offsetof(struct statx, stx_uid))
SAME(FileCalls_ModeAt, offsetof(struct statx, stx_mode))
SAME(FileCalls_InodeAt, offsetof(struct statx, stx_ino))
SAME(FileCalls_SizeAt, offsetof(struct statx, stx_size))
SAME(FileCalls_BlocksAt, offsetof(struct statx, stx_blocks))
SAME(FileCalls_ChangedAt, offsetof(struct statx, stx_ctime))
SAME(FileCalls_WrittenAt, offsetof(struct statx, stx_mtime))
SAME(FileCalls_MajorAt, offsetof(struct statx, stx_dev_major))
SAME(FileCalls_MinorAt, offsetof(struct statx, stx_dev_minor))
SAME(FileCalls_NanosecondsAt, offsetof(struct statx_timestamp, tv_nsec))

SAME(FileEvents_Accessed, IN_ACCESS)
SAME(FileEvents_Modified, IN_MODIFY)
SAME(FileEvents_Closed, IN_CLOSE)
SAME(FileEvents_Opened, IN_OPEN)
SAME(FileEvents_Renamed, IN_MOVE_SELF)
SAME(FileEvents_Overflow, IN_Q_OVERFLOW)
SAME(FileEvents_NonBlockingAndCloseOnExec, IN_NONBLOCK | IN_CLOEXEC)
SAME(FileEvents_EventBytes, sizeof(struct inotify_event))
SAME(FileEvents_MaskAt, offsetof(struct inotify_event, mask))
SAME(FileEvents_NameLengthAt, offsetof(struct inotify_event, len))

SAME(FileRights_ByOthers, S_IWGRP | S_IWOTH)
SAME(FileRights_GroupAndOthers, S_IRWXG | S_IRWXO)
SAME(FileRights_OwnerOnly, S_IRWXU)

SAME(FileCalls_FromServer, AT_STATX_FORCE_SYNC)
SAME(FileEvents_MovedFrom, IN_MOVED_FROM)
SAME(FileEvents_MovedTo, IN_MOVED_TO)
SAME(FileEvents_Created, IN_CREATE)
SAME(FileEvents_Ignored, IN_IGNORED)
SAME(FileEvents_OfFolder, IN_ISDIR)
SAME(FileEvents_CookieAt, offsetof(struct inotify_event, cookie))
SAME(FolderCalls_CreateNewToWrite, O_CREAT | O_EXCL | O_WRONLY)
SAME(FolderCalls_OnlyFolder, AT_REMOVEDIR)

SAME(GuardLine_OfSocket, SOL_SOCKET)
SAME(GuardLine_Rights, SCM_RIGHTS)
SAME(GuardLine_PeerCredentials, SO_PEERCRED)
SAME(GuardLine_CredentialsBytes, sizeof(struct ucred))
SAME(GuardLine_NoSignal, MSG_NOSIGNAL)
SAME(GuardLine_CloseOnExec, MSG_CMSG_CLOEXEC)
SAME(GuardLine_Interrupted, EINTR)
SAME(GuardLine_HeaderInts, CMSG_LEN(0) / sizeof(int))
// GuardLine fills these structs as arrays.
SAME(0, offsetof(struct ucred, pid))
SAME(2 * sizeof(int), offsetof(struct cmsghdr, cmsg_level))
SAME(3 * sizeof(int), offsetof(struct cmsghdr, cmsg_type))
SAME(sizeof(long), offsetof(struct iovec, iov_len))
SAME(2 * sizeof(long), offsetof(struct msghdr, msg_iov))
SAME(3 * sizeof(long), offsetof(struct msghdr, msg_iovlen))
SAME(4 * sizeof(long), offsetof(struct msghdr, msg_control))
SAME(5 * sizeof(long), offsetof(struct msghdr, msg_controllen))
SAME(7 * sizeof(long), sizeof(struct msghdr))
OWN(FolderWalk_CopiesAtMost)

OWN(GuardLine_MostDescriptors)

SAME(LibcMemory_ArenaMax, M_ARENA_MAX)
OWN(LibcMemory_Arenas)

SAME(LockedMemory_LimitMemoryLock, RLIMIT_MEMLOCK)
SAME(2 * sizeof(long), sizeof(struct rlimit))
SAME(-1, RLIM_INFINITY)

SAME(LogPipe_CloseOnExec, O_CLOEXEC)
SAME(LogPipe_BothWays, O_RDWR)
SAME(LogPipe_DoNotWait, O_NONBLOCK)
SAME(LogPipe_CreateAndAppend, O_WRONLY | O_CREAT | O_APPEND)
SAME(LogPipe_ForOwner, S_IRUSR | S_IWUSR)
SAME(LogPipe_ForAll, DEFFILEMODE)
SAME(LogPipe_SetFlags, F_SETFL)
OWN(LogPipe_ChunkBytes, LogPipe_LastChunks)

OWN(ManagedDisk_MostLinks, ManagedDisk_ModeOnWindows)

SAME(Native_FiClone, FICLONE)
SAME(Native_SigHup, SIGHUP)
SAME(Native_SigInt, SIGINT)
SAME(Native_SigQuit, SIGQUIT)
SAME(Native_SigUser1, SIGUSR1)
SAME(Native_SigUser2, SIGUSR2)
SAME(Native_SigTerm, SIGTERM)
SAME(Native_SigKill, SIGKILL)
SAME(Native_SigCont, SIGCONT)
SAME(Native_SigStop, SIGSTOP)
SAME(Native_PidfdSendSignalCall, SYS_pidfd_send_signal)
SAME(Native_PidfdOpenCall, SYS_pidfd_open)
SAME(Native_CloseRangeCall, SYS_close_range)
SAME(Native_CloseOnExec, CLOSE_RANGE_CLOEXEC)
SAME(Native_ClockBootTime, CLOCK_BOOTTIME)
SAME(Native_KeepSizeAndPunchHole, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE)
SAME(Native_AtWorkingFolder, AT_FDCWD)
SAME(Native_WriteOnlyAndAppend, O_WRONLY | O_APPEND | O_CLOEXEC)
SAME(Native_ReadAndCloseInChildren, O_RDONLY | O_CLOEXEC)
SAME(Native_WorkingFolder, AT_FDCWD)
SAME(Native_FollowLinks, AT_SYMLINK_FOLLOW)
SAME(Native_RenameOnto_Nothing, RENAME_NOREPLACE)
SAME(Native_RenameOnto_Exchange, RENAME_EXCHANGE)
SAME(Native_TimeSpec, sizeof(struct timespec))
FIELD(Native_TimeSpec_Seconds, struct timespec, tv_sec)
FIELD(Native_TimeSpec_Nanoseconds, struct timespec, tv_nsec)

SAME(NativeProcesses_NoEntry, ENOENT)
SAME(NativeProcesses_TooLong, E2BIG)
SAME(NativeProcesses_NotExecutable, ENOEXEC)
SAME(NativeProcesses_NoAccess, EACCES)
SAME(NativeProcesses_NoFolder, ENOTDIR)
SAME(NativeProcesses_ReadOnly, O_RDONLY)
SAME(NativeProcesses_CloseOnExec, O_CLOEXEC)
SAME(NativeProcesses_ReadAndWrite, O_RDWR)
SAME(NativeProcesses_CreateWhereMissing, O_CREAT)
SAME(NativeProcesses_FromEnd, SEEK_END)
SAME(NativeProcesses_SetChildSubreaper, PR_SET_CHILD_SUBREAPER)
SAME(NativeProcesses_AllChildren, P_ALL)
SAME(NativeProcesses_OneChild, P_PID)
SAME(NativeProcesses_Exited, WEXITED)
SAME(NativeProcesses_Leave, WNOWAIT)
SAME(NativeProcesses_DoNotWait, WNOHANG)
SAME(NativeProcesses_EndedByItself, CLD_EXITED)
SAME(NativeProcesses_Interrupted, EINTR)
SAME(NativeProcesses_DoNotBlock, MSG_DONTWAIT)
SAME(NativeProcesses_NoSignal, MSG_NOSIGNAL)
SAME(NativeProcesses_MayExecute, X_OK)
SAME(NativeProcesses_SigChild, SIGCHLD)
SAME(NativeProcesses_OwnerWritesAllRead, S_IWUSR | S_IRUSR | S_IRGRP | S_IROTH)
SAME(NativeProcesses_InfoInts, sizeof(siginfo_t) / sizeof(int))
SAME(NativeProcesses_CodeAt, offsetof(siginfo_t, si_code) / sizeof(int))
SAME(NativeProcesses_PidAt, offsetof(siginfo_t, si_pid) / sizeof(int))
SAME(NativeProcesses_StatusAt, offsetof(siginfo_t, si_status) / sizeof(int))
OWN(NativeProcesses_SmallAtMost, NativeProcesses_Blank)

SAME(ProcFile_NoMemory, ENOMEM)
SAME(ProcFile_NoDescriptorsOfMachine, ENFILE)
SAME(ProcFile_NoDescriptors, EMFILE)

SAME(PseudoTerminal_ReadWrite, O_RDWR | O_NOCTTY | O_CLOEXEC)
SAME(PseudoTerminal_GetSize, TIOCGWINSZ)
SAME(PseudoTerminal_SetSize, TIOCSWINSZ)
SAME(PseudoTerminal_Unlock, TIOCSPTLCK)
SAME(PseudoTerminal_GetNumber, TIOCGPTN)
HOLDS(PseudoTerminal_SettingsBytes, struct termios)
SAME(sizeof(long), sizeof(struct winsize))

HOLDS(RawTerminal_SettingsBytes, struct termios)
SAME(0, TCSANOW)

SAME(Runner_BrokenPipeLinux, EPIPE)
OWN(Runner_BrokenPipeWindows)

SAME(SessionCalls_ReadWrite, O_RDWR)
SAME(SessionCalls_NoControl, O_NOCTTY)
SAME(SessionCalls_CloseOnExec, O_CLOEXEC)
SAME(SessionCalls_SetWindowSize, TIOCSWINSZ)
SAME(sizeof(short), offsetof(struct winsize, ws_col))
OWN(SessionCalls_NameBytes)

SAME(SessionClient_Input, STDIN_FILENO)
SAME(SessionClient_Output, STDOUT_FILENO)
SAME(SessionClient_Errors, STDERR_FILENO)
SAME(SessionClient_Killed, 128 + SIGKILL)
SAME(SessionClient_Readable, POLLIN)
SAME(SessionClient_Watched, sizeof(struct pollfd))
FIELD(SessionClient_Watched_Descriptor, struct pollfd, fd)
FIELD(SessionClient_Watched_Wanted, struct pollfd, events)
FIELD(SessionClient_Watched_Seen, struct pollfd, revents)
OWN(SessionClient_Size)

SAME(SetAside_KeepSize, FALLOC_FL_KEEP_SIZE)

SAME(MountCalls_NoSetuidNoDevices, MS_NOSUID | MS_NODEV)
SAME(MountCalls_Bind, MS_BIND)
SAME(MountCalls_Recursive, MS_REC)
SAME(MountCalls_Slave, MS_SLAVE)
SAME(MountCalls_Detach, MNT_DETACH)

SAME(SharedMemory_Private, S_IRWXU)

struct diag_request { struct nlmsghdr head; struct inet_diag_req_v2 body; };
struct diag_answer { struct nlmsghdr head; struct inet_diag_msg body; };
SAME(SocketDiagnosis_Netlink, AF_NETLINK)
SAME(SocketDiagnosis_RawAndCloseOnExec, SOCK_RAW | SOCK_CLOEXEC)
SAME(SocketDiagnosis_Diagnosis, NETLINK_SOCK_DIAG)
SAME(SocketDiagnosis_DoNotWait, MSG_DONTWAIT)
SAME(SocketDiagnosis_Inet, AF_INET)
SAME(SocketDiagnosis_Inet6, AF_INET6)
SAME(SocketDiagnosis_Tcp, IPPROTO_TCP)
SAME(SocketDiagnosis_Listening, TCP_LISTEN)
SAME(SocketDiagnosis_ByFamily, SOCK_DIAG_BY_FAMILY)
SAME(SocketDiagnosis_IsRequest, NLM_F_REQUEST)
SAME(SocketDiagnosis_OwnAddress, offsetof(struct diag_request, body.id.idiag_src))
SAME(SocketDiagnosis_PeerAddress, offsetof(struct diag_request, body.id.idiag_dst))
SAME(SocketDiagnosis_Request, sizeof(struct diag_request))
FIELD(SocketDiagnosis_Request_Length, struct diag_request, head.nlmsg_len)
FIELD(SocketDiagnosis_Request_Type, struct diag_request, head.nlmsg_type)
FIELD(SocketDiagnosis_Request_Flags, struct diag_request, head.nlmsg_flags)
FIELD(SocketDiagnosis_Request_Family, struct diag_request, body.sdiag_family)
FIELD(SocketDiagnosis_Request_Protocol, struct diag_request, body.sdiag_protocol)
FIELD(SocketDiagnosis_Request_OwnPort, struct diag_request, body.id.idiag_sport)
FIELD(SocketDiagnosis_Request_PeerPort, struct diag_request, body.id.idiag_dport)
FIELD(SocketDiagnosis_Request_Cookie, struct diag_request, body.id.idiag_cookie)
SAME(SocketDiagnosis_Answer, sizeof(struct diag_answer))
FIELD(SocketDiagnosis_Answer_Type, struct diag_answer, head.nlmsg_type)
FIELD(SocketDiagnosis_Answer_State, struct diag_answer, body.idiag_state)
FIELD(SocketDiagnosis_Answer_User, struct diag_answer, body.idiag_uid)
FIELD(SocketDiagnosis_Answer_Inode, struct diag_answer, body.idiag_inode)

SAME(Spawn_DefaultSignals, POSIX_SPAWN_SETSIGDEF)
SAME(Spawn_SignalMask, POSIX_SPAWN_SETSIGMASK)
SAME(Spawn_NewSession, POSIX_SPAWN_SETSID)
SAME(Spawn_ReadWrite, O_RDWR)
SAME(Spawn_WriteCreateAppend, O_WRONLY | O_CREAT | O_APPEND)
SAME(Spawn_ReadableForAll, DEFFILEMODE)
HOLDS(Spawn_ActionsBytes, posix_spawn_file_actions_t)
HOLDS(Spawn_AttributesBytes, posix_spawnattr_t)
HOLDS(Spawn_SignalSetBytes, sigset_t)
OWN(Spawn_Handed)

SAME(StandardStreams_Readable, POLLIN)
SAME(StandardStreams_Writable, POLLOUT)
SAME(StandardStreams_Broken, POLLERR)
SAME(StandardStreams_HungUp, POLLHUP)
SAME(StandardStreams_PollEntry, sizeof(struct pollfd))
FIELD(StandardStreams_PollEntry_Descriptor, struct pollfd, fd)
FIELD(StandardStreams_PollEntry_Events, struct pollfd, events)
FIELD(StandardStreams_PollEntry_Seen, struct pollfd, revents)

SAME(StateLock_Held, EWOULDBLOCK)

OWN(TaskFolder_ThroughLinksAtMost)

SAME(ARCH(TaskUser_SetGroupsX64, TaskUser_SetGroupsArm64), SYS_setgroups)
SAME(ARCH(TaskUser_SetGroupX64, TaskUser_SetGroupArm64), SYS_setresgid)
SAME(ARCH(TaskUser_SetUserX64, TaskUser_SetUserArm64), SYS_setresuid)

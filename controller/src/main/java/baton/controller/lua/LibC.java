package baton.controller.lua;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Pointer;

/** The functions of the C library that Java lacks, with Linux's constants. */
interface LibC extends Library {
  LibC INSTANCE = Native.load("c", LibC.class);

  int SIGKILL = 9;
  int RLIMIT_DATA = 2;
  int F_SETFD = 2;
  int FD_CLOEXEC = 1;
  int O_RDONLY = 0;

  int setsid();

  int getppid();

  int getuid();

  int kill(int process, int signal);

  int setrlimit(int resource, long[] softAndHard);

  int open(String path, int flags);

  int dup2(int from, int to);

  int fcntl(int descriptor, int command, int argument);

  Pointer popen(byte[] command, String mode);

  int fileno(Pointer stream);

  int pclose(Pointer stream);
}
